"""Makes the data sets of the benchmarks from Debian's packages and public models.

A set whose files exist is not made again. docs/benchmarks.md describes the sets.
"""

import argparse
import functools
import gzip
import hashlib
import io
import json
import math
import string
import sys
from collections.abc import Callable
from pathlib import Path
from typing import Any

import cv2
import numpy
import onnxruntime
import sentences
import torch
import wordnet
from huggingface_hub import hf_hub_download
from numpy.typing import NDArray
from safetensors.torch import load_file
from sentence_transformers import SentenceTransformer
from sklearn.decomposition import TruncatedSVD
from sklearn.feature_extraction.text import TfidfVectorizer
from transformers import AutoModel, AutoTokenizer

Array = NDArray[Any]
Contents = tuple[Array | bytes, ...]

WORDNET = Path("/usr/share/wordnet")
FASHION = Path("/usr/share/datasets/fashion-mnist")
IDX_HEADER_BYTES = 16
TOKENS_PER_BATCH, TEXTS_PER_PART = 640, 25_000
PARTS = Path("build/embedded")


def images(name: str) -> Array:
    data = gzip.decompress((FASHION / f"{name}-images-idx3-ubyte.gz").read_bytes())
    return numpy.frombuffer(data, numpy.uint8, offset=IDX_HEADER_BYTES).reshape(-1, 28 * 28)


def fashion() -> Contents:
    return images("train"), images("t10k")


def sift200() -> Contents:
    """Four descriptors of each image. The queries come from other images than the vectors."""
    sift = cv2.SIFT_create()
    places = [cv2.KeyPoint(x, y, 2.5, 0) for x in (10, 18) for y in (10, 18)]

    def describe(pixels: Array) -> Array:
        return numpy.vstack([sift.compute(image.reshape(28, 28), places)[1] for image in pixels]).astype(numpy.uint8)

    return describe(images("train")[:50_000]), describe(images("t10k")[:1250])


def gloss() -> Contents:
    entries = wordnet.read(WORDNET)[0][:60_000]
    encoder = SentenceTransformer("sentence-transformers/all-MiniLM-L6-v2", device="cpu")
    vectors = encoder.encode([entry["definition"] for entry in entries], batch_size=128, normalize_embeddings=True)
    codes = numpy.rint(vectors * (127 / numpy.abs(vectors).max(axis=1, keepdims=True))).astype(numpy.int8)
    return codes[:57_000], codes[57_000:], "".join(json.dumps(entry) + "\n" for entry in entries[:57_000]).encode()


@functools.cache
def all_sentences() -> list[str]:
    entries, examples = wordnet.read(WORDNET)
    return sentences.read([*(entry["definition"] for entry in entries), *examples])


def mean_of_tokens(name: str, texts: list[str], model: Callable[[Array], Array]) -> Array:
    """Returns a unit vector for each text. This takes hours, so a later run takes over the finished parts."""
    tokenizer = AutoTokenizer.from_pretrained(name)

    def embed(some: list[str]) -> Array:
        """A batch has texts of one length, so that no time goes into padding."""
        tokens, vectors = tokenizer(some, truncation=True).input_ids, dict[int, Array]()
        lengths = numpy.array([len(each) for each in tokens])
        for length in numpy.unique(lengths):
            rows = numpy.flatnonzero(lengths == length)
            for batch in numpy.array_split(rows, math.ceil(len(rows) * length / TOKENS_PER_BATCH)):
                means = model(numpy.array([tokens[row] for row in batch], numpy.int64)).mean(axis=1)
                means /= numpy.linalg.norm(means, axis=1, keepdims=True)
                vectors.update(zip(batch, means.astype(numpy.float16), strict=True))
        return numpy.array([vectors[row] for row in range(len(some))])

    PARTS.mkdir(parents=True, exist_ok=True)
    parts = []
    for first in range(0, len(texts), TEXTS_PER_PART):
        some = texts[first:first + TEXTS_PER_PART]
        path = PARTS / f"{hashlib.sha256(json.dumps([name, some]).encode()).hexdigest()[:16]}.npy"
        if not path.exists():
            save(path, embed(some))
        parts.append(numpy.load(path))
        print(f"{first + len(some):,} of {len(texts):,}", file=sys.stderr, flush=True)
    return numpy.vstack(parts)


def mpnet() -> Contents:
    """Short sentences only, because the model's time grows with the length of a text."""
    name, texts = "sentence-transformers/all-mpnet-base-v2", [text for text in all_sentences() if len(text) <= 32]
    assert len(texts) >= 102_000
    model = AutoModel.from_pretrained(name)
    with torch.inference_mode():
        vectors = mean_of_tokens(name, texts[:102_000], lambda ids: model(torch.tensor(ids)).last_hidden_state.numpy())
    return vectors[2000:], vectors[:2000]


def million() -> Contents:
    """The model of `gloss` with 8-bit weights, which is faster."""
    name, texts = "Xenova/all-MiniLM-L6-v2", all_sentences()
    assert len(texts) >= 1_005_000
    session = onnxruntime.InferenceSession(hf_hub_download(name, "onnx/model_quantized.onnx"))

    def model(ids: Array) -> Array:
        inputs = {"input_ids": ids, "attention_mask": numpy.ones_like(ids), "token_type_ids": numpy.zeros_like(ids)}
        return numpy.asarray(session.run(None, inputs)[0])

    vectors = mean_of_tokens(name, texts[:1_005_000], model)
    return vectors[5000:], vectors[:5000]


def colbert() -> Contents:
    """A vector for each token, as in Khattab and Zaharia, "ColBERT", 2020. The queries are example sentences."""
    name, query_mark, text_mark, query_tokens = "colbert-ir/colbertv2.0", 1, 2, 32
    tokenizer, model = AutoTokenizer.from_pretrained(name), AutoModel.from_pretrained(name)
    projection = load_file(hf_hub_download(name, "model.safetensors"))["linear.weight"].T
    punctuation = tokenizer.convert_tokens_to_ids(list(string.punctuation))

    def tokens(texts: list[str], mark: int, most: int) -> list[list[int]]:
        return [[ids[0], mark, *ids[1:]] for ids in tokenizer(texts, truncation=True, max_length=most - 1).input_ids]

    def encode(batch: list[list[int]], length: int) -> Array:
        ids = torch.tensor([each + [tokenizer.mask_token_id] * (length - len(each)) for each in batch])
        with torch.inference_mode():
            vectors = model(ids, attention_mask=ids != tokenizer.mask_token_id).last_hidden_state @ projection
            return numpy.asarray(torch.nn.functional.normalize(vectors, dim=2), numpy.float16)

    entries, examples = wordnet.read(WORDNET)
    texts = [f"{', '.join(entry['words'])}: {entry['definition']}" for entry in entries[:20_000]]
    documents, vectors = tokens(texts, text_mark, 64), {}
    by_length = sorted(range(len(documents)), key=lambda number: len(documents[number]))
    for first in range(0, len(by_length), 64):
        numbers = by_length[first:first + 64]
        batch = [documents[number] for number in numbers]
        for number, ids, rows in zip(numbers, batch, encode(batch, len(batch[-1])), strict=True):
            vectors[number] = rows[:len(ids)][~numpy.isin(ids, punctuation)]
    parts = [vectors[number] for number in range(len(documents))]
    queries = encode(tokens(examples[::len(examples) // 200][:200], query_mark, query_tokens), query_tokens)
    return numpy.vstack(parts), numpy.cumsum([len(part) for part in parts]), queries


def resnet() -> Contents:
    """What ResNet-50 sees in the images at twice their size, before its last layer."""
    model = AutoModel.from_pretrained("microsoft/resnet-50").to(memory_format=torch.channels_last)
    mean, deviation = (torch.tensor(each).view(1, 3, 1, 1) for each in ([0.485, 0.456, 0.406], [0.229, 0.224, 0.225]))

    def features(pixels: Array) -> Array:
        parts = []
        for batch in torch.tensor(pixels).view(-1, 1, 28, 28).split(128):
            enlarged = torch.nn.functional.interpolate(batch / 255, scale_factor=2, mode="bilinear")
            with torch.inference_mode():
                parts.append(model((enlarged - mean) / deviation).pooler_output.flatten(1).numpy())
        return numpy.vstack(parts).astype(numpy.float16)

    return features(images("train")[:25_000]), features(images("t10k")[:2000])


def topics(dim: int, norm: str | None) -> Array:
    """TF-IDF and SVD of all definitions and examples, in a fixed random order."""
    entries, examples = wordnet.read(WORDNET)
    texts = [" ".join([*entry["words"], entry["definition"]]) for entry in entries] + examples
    weights = TfidfVectorizer(min_df=5, stop_words="english", norm=norm, dtype=numpy.float32).fit_transform(texts)
    vectors = TruncatedSVD(dim, random_state=1).fit_transform(weights[weights.getnnz(axis=1) > 0])
    return numpy.asarray(numpy.random.default_rng(1).permutation(vectors), numpy.float32)


def lsi() -> Contents:
    vectors = topics(100, "l2")
    vectors /= numpy.linalg.norm(vectors, axis=1, keepdims=True)
    return vectors[5000:].astype(numpy.float16), vectors[:5000]


def dot() -> Contents:
    """Like the factors of a recommender, the vectors keep their different lengths."""
    vectors = topics(128, None)
    return vectors[2000:102_000], vectors[:2000]


SETS: dict[str, tuple[Callable[[], Contents], tuple[str, ...]]] = {
    "fashion": (fashion, ("fashion-train.npy.gz", "fashion-test.npy.gz")),
    "lsi": (lsi, ("lsi100-base-f16.npy", "lsi100-query.npy")),
    "sift200": (sift200, ("sift128-base-200k-u8.npy", "sift128-query-5k-u8.npy")),
    "dot": (dot, ("dot128-base.npy", "dot128-query.npy")),
    "gloss": (gloss, ("gloss384-base-i8.npy", "gloss384-query-i8.npy", "gloss384-payload.jsonl.gz")),
    "mpnet": (mpnet, ("mpnet768-base-f16.npy", "mpnet768-query-f16.npy")),
    "million": (million, ("million384-base-f16.npy", "million384-query-f16.npy")),
    "resnet": (resnet, ("resnet2048-base-f16.npy", "resnet2048-query-f16.npy")),
    "colbert": (colbert, ("colbert128-base-f16.npy", "colbert128-ends.npy", "colbert128-query-f16.npy")),
}


def save(path: Path, content: Array | bytes) -> None:
    """The file appears only when it is complete, so an interrupted run can be repeated."""
    if not isinstance(content, bytes):
        buffer = io.BytesIO()
        numpy.save(buffer, content)
        content = buffer.getvalue()
    partial = path.with_suffix(".partial")
    partial.write_bytes(gzip.compress(content, 1, mtime=0) if path.suffix == ".gz" else content)
    partial.replace(path)


def main() -> None:
    parser = argparse.ArgumentParser(prog="./dev bench data", description=__doc__)
    parser.add_argument("--sets", default=",".join(SETS), help="names, separated by commas (default: %(default)s)")
    parser.add_argument("--folder", type=Path, default=Path("build/data"), help="default: %(default)s")
    arguments = parser.parse_args()
    names = arguments.sets.split(",")
    if unknown := [name for name in names if name not in SETS]:
        parser.error(f"argument --sets: {unknown[0]} is unknown (allowed: {', '.join(SETS)})")
    arguments.folder.mkdir(parents=True, exist_ok=True)
    for name in names:
        make, files = SETS[name]
        paths = [arguments.folder / file for file in files]
        if not all(path.exists() for path in paths):
            print(f"making {name}", file=sys.stderr, flush=True)
            for path, content in zip(paths, make(), strict=True):
                save(path, content)
        print(name, *paths)


if __name__ == "__main__":
    main()
