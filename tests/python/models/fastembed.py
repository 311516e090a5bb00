"""Takes the place of the package fastembed in tests: a vector counts the words of a text."""

import re
import sys
import types
import zlib

import numpy as np

sys.modules["fastembed.common.model_description"] = types.SimpleNamespace(PoolingType={"MEAN": 0}, ModelSource=dict)


class TextCrossEncoder:
    """Prefers long texts."""

    def __init__(self, model_name, cache_dir=None):
        pass

    @classmethod
    def list_supported_models(cls):
        return []

    def rerank(self, question, texts):
        return (np.float32(len(each)) for each in texts)


sys.modules["fastembed.rerank"] = types.SimpleNamespace()
sys.modules["fastembed.rerank.cross_encoder"] = types.SimpleNamespace(TextCrossEncoder=TextCrossEncoder)


class TextEmbedding:
    def __init__(self, model_name, specific_model_path=None, cache_dir=None):
        self.cache_dir = cache_dir

    @classmethod
    def list_supported_models(cls):
        return [{"model": "any/Small", "sources": {"hf": "other/small-onnx"}}]

    @classmethod
    def add_custom_model(cls, model, pooling, normalization, sources, dim):
        pass

    def embed(self, texts):
        for text in texts:
            vector = np.zeros(384, dtype=np.float32)
            for word in re.findall(r"\w+", text.lower()):
                vector[zlib.crc32(word.encode()) % len(vector)] += 1
            yield vector

    def query_embed(self, query):
        return self.embed([query] if isinstance(query, str) else query)
