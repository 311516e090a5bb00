"""The settings of Sphinx. sources.py collects its sources."""

import re
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]

project = html_title = "Grape"
release = re.findall(r"^  version: '(.*)'", (ROOT / "meson.build").read_text("utf-8"), re.M)[0]
extensions = ["myst_parser", "sphinx.ext.autodoc", "sphinx.ext.napoleon", "sphinx_copybutton"]
html_theme = "furo"
html_show_copyright = html_copy_source = False
myst_heading_anchors = 4
smartquotes = False
highlight_language = "none"
# Examples in JSON can be several requests, or parts of one.
suppress_warnings = ["misc.highlighting_failure"]

default_role = "code"
autodoc_mock_imports = ["grapedb._native"]
autodoc_default_options = {"members": True, "inherited-members": "object,tuple,list,dict,BaseException"}
autodoc_member_order = "groupwise"
autodoc_typehints = "signature"
autodoc_preserve_defaults = True
maximum_signature_line_length = 90
toc_object_entries_show_parents = "hide"
