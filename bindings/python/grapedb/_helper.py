"""The tasks for which the program `grape` needs Python packages: python -m grapedb._helper TASK ARGUMENT...

    table PATH FIELD COLLECTION CHOICE   writes a table as JSON lines; see _convert.py
    parquet PATH                         writes the export on stdin as Parquet, and prints nothing unless it fails
    unpack zstd|xz|bzip2                 decompresses stdin
    embed MODEL query|passage            reads a JSON array of texts, and writes an array of their vectors
    rerank MODEL                         reads a question and texts as JSON, and writes an array of their scores
    documents BYTES_MAX ENCODING         extracts the text of the files that stdin names; see _documents
    encoding NAME                        fails unless Python knows this encoding
"""

from __future__ import annotations

import json
import shutil
import signal
import sys

from ._compression import unpacked


def _unpack(codec: str) -> None:
    shutil.copyfileobj(unpacked(sys.stdin.buffer, codec), sys.stdout.buffer, 1 << 20)


def _embed(model: str, role: str) -> None:
    from .embedders import as_function, built_in

    texts = json.loads(sys.stdin.buffer.read())
    json.dump(as_function(built_in(model))(texts, role == "query").tolist(), sys.stdout)


def _rerank(model: str) -> None:
    from .embedders import local_reranker

    asked = json.loads(sys.stdin.buffer.read())
    rerank = local_reranker() if model == "local" else local_reranker(model.removeprefix("local:"))
    json.dump([float(each) for each in rerank(asked["question"], asked["texts"])], sys.stdout)


def main(task: str, *arguments: str) -> int:
    # The program `grape` decides what to say about Ctrl-C, and may stop reading.
    for name in ("SIGINT", "SIGPIPE"):
        if hasattr(signal, name):
            signal.signal(getattr(signal, name), signal.SIG_DFL)
    try:
        if task == "table":
            from ._convert import write_table

            write_table(*arguments)
        elif task == "parquet":
            from ._parquet import write_parquet

            write_parquet(sys.stdin.buffer, *arguments)
        elif task == "documents":
            from ._documents import convert_all

            convert_all(int(arguments[0]), arguments[1])
        elif task == "rerank":
            _rerank(*arguments)
        elif task == "encoding":
            "a".encode(*arguments)
        else:
            (_unpack if task == "unpack" else _embed)(*arguments)
    except Exception as error:  # each package has its own kinds of errors
        message = " ".join("; ".join([str(error) or type(error).__name__, *getattr(error, "__notes__", [])]).split())
        if task not in ("table", "parquet"):
            print(f"grape: {message}", file=sys.stderr)
            return 1
        sys.stdout.buffer.write(f"{'!' * (task == 'table')}{message}\n".encode(errors="replace"))
    return 0


if __name__ == "__main__":
    sys.exit(main(*sys.argv[1:]))
