"""Compares Snowball and utf8proc with packed tables to the unchanged libraries.

    packed_tables_test.py BUILD_FOLDER_OF_THE_PROFILE_EDGE
"""

import ctypes
import random
import re
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

WRAPS = Path(__file__).resolve().parents[2] / "subprojects"
BUILT = Path(sys.argv.pop()) / "subprojects"
PROPERTY_BYTES = 24


def load(*arguments):
    with tempfile.TemporaryDirectory() as folder:
        subprocess.run(["cc", "-shared", "-fPIC", "-w", "-o", f"{folder}/library.so", *arguments], check=True)
        return ctypes.CDLL(f"{folder}/library.so")


def stems(library, language, words):
    library.sb_stemmer_new.restype = library.sb_stemmer_stem.restype = ctypes.c_void_p
    stemmer = ctypes.c_void_p(library.sb_stemmer_new(language.encode(), b"UTF_8"))
    return [ctypes.string_at(library.sb_stemmer_stem(stemmer, word, len(word)), library.sb_stemmer_length(stemmer))
            for word in words]


def texts_in(source):
    return [bytes(int(symbol, 16) if symbol[0] == "0" else ord(symbol[-2]) for symbol in symbols.split(", "))
            for symbols in re.findall(r"symbol s_\w+\[\d*\] = \{ (.*) \};", source.read_text())]


class PackedTables(unittest.TestCase):
    def test_all_characters_have_the_same_properties(self):
        (wrap,) = WRAPS.glob("grape-utf8proc-*")
        (upstream,) = wrap.glob("utf8proc-*")
        plain = load(upstream / "utf8proc.c")
        packed = load(BUILT / wrap.name / "packed.c", f"-I{wrap}", f"-I{upstream}")
        plain.utf8proc_get_property.restype = packed.utf8proc_get_property.restype = ctypes.c_void_p
        for character in range(-1, 0x110001):
            properties = [ctypes.string_at(library.utf8proc_get_property(character), PROPERTY_BYTES)
                          for library in (plain, packed)]
            self.assertEqual(*properties, character)

    def test_words_with_all_endings_have_the_same_stems(self):
        (wrap,) = WRAPS.glob("grape-snowball-*")
        (upstream,) = wrap.glob("snowball-*")
        built = BUILT / wrap.name
        languages = sorted(path.name.removesuffix("_packed.c") for path in built.glob("*_packed.c"))
        self.assertIn("english", languages)
        rest = [built / "libstemmer.c", *upstream.glob("runtime/*.c"), f"-I{wrap}", f"-I{upstream}/runtime"]
        plain, packed = (load(*rest, *(built / f"{name}{end}" for name in languages)) for end in (".c", "_packed.c"))
        generator = random.Random(1)
        for language in languages:
            texts = texts_in(built / f"{language}.c")
            words = [b"".join(generator.choices(texts, k=count % 5)) + end for end in texts for count in range(20)]
            expected = stems(plain, language, words)
            self.assertTrue(expected != words, language)
            self.assertTrue(stems(packed, language, words) == expected, language)


if __name__ == "__main__":
    unittest.main()
