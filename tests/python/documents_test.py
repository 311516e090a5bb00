"""Tests the documents that the command `grape` reads with the help of the package. The cases generate them."""

import gzip
import html
import json
import os
import pathlib
import random
import subprocess
import sys
import zipfile
import zlib

import pytest
from documentation_test import PACKAGE

SEED = int(os.environ.get("GRAPE_SEED", random.randrange(2**32)))
EMBEDDER = f"{sys.executable} -Sc 'import json, sys; print([[len(each), 1] for each in json.load(sys.stdin.buffer)])'"
PROSE = "Some text of the usual size, which is longer than all headings."


def grape(*words, code=0):
    path = os.pathsep.join([os.path.abspath("modules"), os.path.dirname(PACKAGE)])
    done = subprocess.run([f"{PACKAGE}/grape", *words], capture_output=True, check=False, text=True,
                          env=os.environ | {"PYTHONPATH": path, "GRAPE_PYTHON": sys.executable})
    assert done.returncode == code, (words, done.stderr)
    return done.stdout if code == 0 else done.stderr


def imported(files, *options):
    """Returns the payloads of each file, and its warnings."""
    os.makedirs("d", exist_ok=True)
    for name, content in files.items():
        pathlib.Path("d", name).write_bytes(content if isinstance(content, bytes) else content.encode())
    result = json.loads(grape("import", "db", "c", "d", "--embedder", EMBEDDER, "--create", "--json", *options))
    points = [json.loads(each) for each in grape("scroll", "db", "c", "--all").splitlines()]
    found, warnings = {}, {}
    for point in sorted(points, key=lambda each: int(each["id"].partition("#")[2])):
        found.setdefault(point["payload"]["file"][2:], []).append(point["payload"])
    for name, _, text in (each[2:].partition(": ") for each in result["warnings"]):
        warnings[name] = warnings.get(name, "") + text
    return found, warnings


def fields(payloads, *names):
    return [tuple(each.get(name) for name in names) for each in payloads]


def docx(body, **parts):
    def xml(content):
        return f'<w:document xmlns:w="w" xmlns:mc="mc">{content}</w:document>'

    def relations(targets):
        return "<Relationships>" + "".join(f'<Relationship Type="a/{kind}" Target="{target}"/>'
                                           for kind, target in targets.items()) + "</Relationships>"

    with zipfile.ZipFile("made.zip", "w", zipfile.ZIP_DEFLATED, compresslevel=1) as archive:
        archive.writestr("_rels/.rels", relations({"officeDocument": "/word/document2.xml"}))
        archive.writestr("word/_rels/document2.xml.rels", relations({name: f"{name}.xml" for name in parts}))
        for name, content in (parts | {"document2": body}).items():
            archive.writestr(f"word/{name}.xml", content if content.startswith("<!") else xml(content))
    return pathlib.Path("made.zip").read_bytes()


def run_of(text):
    return f"<w:r><w:t>{text}</w:t></w:r>"


def paragraph(text, style="Normal", more=""):
    return f'<w:p><w:pPr><w:pStyle w:val="{style}"/></w:pPr>{run_of(text)}{more}</w:p>'


def pdf(pages, trailer="", catalogue="", more=()):
    """Each page is a content stream. The objects in `more` have the numbers from 4 on."""
    first = 4 + len(more)
    kids = " ".join(f"{first + 2 * i} 0 R" for i in range(len(pages)))
    objects = [f"<</Type/Catalog/Pages 2 0 R{catalogue}>>", f"<</Type/Pages/Kids[{kids}]/Count {len(pages)}>>",
               "<</Type/Font/Subtype/Type1/BaseFont/Helvetica/Encoding<</BaseEncoding/WinAnsiEncoding"
               "/Differences[1/fi]>>>>", *more]
    for content in pages:
        data = content if isinstance(content, bytes) else zlib.compress(content.encode("cp1252"))
        objects += [f"<</Type/Page/Parent 2 0 R/MediaBox[0 0 612 792]/Resources<</Font<</F 3 0 R>>>>"
                    f"/Contents {len(objects) + 2} 0 R>>",
                    f"<</Length {len(data)}/Filter/FlateDecode>>\nstream\n{data.decode('latin-1')}\nendstream"]
    out, table = "%PDF-1.4\n", f"xref\n0 {len(objects) + 1}\n0000000000 65535 f \n"
    for i, each in enumerate(objects):
        table += f"{len(out):010} 00000 n \n"
        out += f"{i + 1} 0 obj\n{each}\nendobj\n"
    end = f"trailer\n<</Size {len(objects) + 1}/Root 1 0 R{trailer}>>\nstartxref\n{len(out)}\n%%EOF\n"
    return (out + table + end).encode("latin-1")


def drawn(*lines, x=72, y=700, size=10):
    return "".join(f"BT /F {size} Tf {x} {y - 12 * i} Td ({each}) Tj ET\n" for i, each in enumerate(lines))


def test_a_web_page_gives_what_a_browser_shows():
    page = """<!DOCTYPE html><html><head><title>Ferries</title><style>p { color: red }</style>
<script>if (a < b) document.write("<p>no</p>")</script></head><body>
<nav><ul><li><a href="/">no<li>no</ul></nav><div role="navigation">no</div><![if !IE]><!-- <p>no -->
<h1>Ferries<a class="headerlink">no</a></h1><p hidden>no<p>The <b>fer</b>&shy;ry &amp; the caf&eacute;
  close&nbsp;at&#32;nine.<br>Ask<span style="color: red; display: none"> no</span>.
<h2>Times
and <i>prices</i></h2><table><tr><th>Day<th>Note<th>Price<tr><td><p>Monday</p><td><td>5 &euro;</table>
<ul><li>one<li hidden>no<li>two</ul><pre>a  &lt;
  b</pre><svg><title>no</title></svg><img src="data:image/png;base64,AAAA" alt="A map">
<footer>no</footer><template><p>no</p></template></body></html>"""
    found, warnings = imported({"a.html": page, "b.htm.gz": gzip.compress(b"<nav>no<main>one</p>two"),
                                "app.html": "<script>show()</script>"})
    assert fields(found["a.html"], "line", "heading", "text") == [
        (1, "Ferries", "Ferries\n\nThe ferry & the café close at nine.\nAsk."),
        (6, "Times and prices", "Times and prices\n\nDay | Note | Price\nMonday | | 5 €\n\n"
                                "one\ntwo\n\na  <\n  b\n\nA map")]
    assert fields(found["b.htm.gz"], "text") == [("one\n\ntwo",)] and warnings == {"app.html": "has no text; skipped"}


def test_random_pages_keep_their_words_and_lines():
    print("seed", SEED)
    pick, source, shown = random.Random(SEED), [], []

    def add(depth, is_shown):
        for _ in range(pick.randrange(1, 5)):
            if depth == 0 or pick.random() < 0.4:
                word = f"w{1 + ''.join(source).count(chr(10))}{pick.choice(['', '<', '&', 'é葡'])}"
                source.append(html.escape(word) + pick.choice([" ", "\n", "\r\n\n", "<br>", " <!--\n-->"]))
                shown.extend([word] * is_shown)
                continue
            tag = pick.choice(["div", "div", "b", "span", "section", "pre", "nav", "div hidden", "noscript"])
            source.append(f"<{tag}>")
            add(depth - 1, is_shown and tag not in ("nav", "div hidden", "noscript"))
            source.append(f"</{tag.split()[0]}>")

    while len(shown) < 1000:
        add(4, True)
    found = imported({"a.html": "".join(source)})[0]["a.html"]
    assert [word for each in found for word in each["text"].split()] == shown
    assert all(each["text"].split()[0].rstrip("<&é葡") == f"w{each['line']}" for each in found)


def test_encodings_are_declared_detected_or_given():
    samples = {"cp1251": "Паром уходит в девять.", "koi8-r": "Паром уходит в девять.", "cp1252": "Price: £5",
               "shift_jis": "フェリーは九時に出発します。", "iso2022_jp": "フェリーは九時に出発します。",
               "gbk": "渡轮九点出发，请不要迟到。", "cp1250": "Přívoz odjíždí v devět hodin.",
               "utf-16-le": "Паром уходит в девять.", "utf-32": "葡萄 🍇", "utf-16": "葡萄 🍇"}
    files = {f"{name}.md": text.encode(name) for name, text in samples.items()}
    pages = {"meta.html": ('<meta charset="ISO-8859-5">Да'.encode("iso8859-5"), "Да"),
             "equiv.html": (b'<META http-equiv=Content-Type content="text/html; charset=iso-8859-1">\x93a\x94', "“a”"),
             "stale.html": ('<meta charset="windows-1251">Да'.encode(), "Да"),
             "wide.html": ("<p>Да".encode("utf-16"), "Да"), "torn.txt": ("Паром".encode() + b"\xd0", "Паром\ufffd")}
    found, warnings = imported(files | {name: data for name, (data, _) in pages.items()} | {"x.txt": bytes(range(256))})
    assert {name: each[0]["text"] for name, each in found.items()} == {
        f"{name}.md": text for name, text in samples.items()} | {name: text for name, (_, text) in pages.items()}
    assert set(warnings) == {*files, "torn.txt", "x.txt"} - {"utf-16.md", "utf-32.md"}
    assert "read as Windows-1251" in warnings["cp1251.md"] and "is not text" in warnings["x.txt"]
    found = imported({}, "--encoding", "cp1251")[0]
    assert (found["cp1252.md"][0]["text"], found["stale.html"][0]["text"]) == ("Price: Ј5", "Да")
    assert "--encoding: expected" in grape("import", "db", "c", "d", "--embedder", "a", "--encoding", "x", code=2)


def test_a_word_document_gives_its_final_text():
    def table(*rows):
        cells = ("".join(f"<w:tc>{each}</w:tc>" for each in row) for row in rows)
        return "<w:tbl>" + "".join(f"<w:tr>{each}</w:tr>" for each in cells) + "</w:tbl>"

    box = f"<w:txbxContent>{paragraph('In a box.')}</w:txbxContent>"
    changes = (f"<w:del><w:r><w:delText>eight</w:delText><w:tab/></w:r></w:del><w:ins>{run_of('nine')}</w:ins>"
               f"<w:moveFrom>{run_of('no')}</w:moveFrom><w:r><w:rPr><w:vanish/></w:rPr><w:t>no</w:t></w:r>"
               f"<w:r><w:instrText>no</w:instrText><w:noBreakHyphen/></w:r><w:hyperlink>{run_of('ish.')}</w:hyperlink>"
               f'<w:r><w:footnoteReference w:id="2"/></w:r><w:r><mc:AlternateContent><mc:Choice>{box}</mc:Choice>'
               f"<mc:Fallback>{box}</mc:Fallback></mc:AlternateContent></w:r>")
    body = [paragraph("no", "TOC1"), paragraph("Ferries", "berschrift1"), paragraph("It leaves at ", more=changes),
            paragraph("Prices", "Mine"),
            table([paragraph("Day"), paragraph("Price")],
                  [paragraph("Mon") + paragraph("Tue"), table([paragraph("5"), paragraph("6")])]),
            '<w:p><w:pPr><w:tabs><w:tab/></w:tabs><w:pPrChange><w:pStyle w:val="Mine"/></w:pPrChange></w:pPr>'
            f"{run_of('a &amp;')}<w:r><w:br/></w:r>{run_of('b')}</w:p>",
            table([paragraph("Layout", "Heading2") + paragraph("End.")])]
    styles = ('<w:style w:styleId="berschrift1"><w:name w:val="heading 1"/></w:style>'
              '<w:style w:styleId="Mine"><w:name w:val="Mine"/><w:basedOn w:val="berschrift1"/></w:style>')
    notes = "".join(f'<w:footnote w:id="{i}">{paragraph(text)}</w:footnote>'
                    for i, text in enumerate(["", "no", "Note."]))
    found, warnings = imported({"a.docx": docx("".join(body), styles=styles, footnotes=notes), "~$a.docx": "lock",
                                "empty.docx": docx("<w:p/>")})
    assert fields(found["a.docx"], "line", "heading", "text") == [
        (2, "Ferries", "Ferries\n\nIt leaves at nine-ish.\n\nNote.\n\nIn a box."),
        (5, "Prices", "Prices\n\nDay | Price\nMon Tue | 5 | 6\na &\nb"), (13, "Layout", "Layout\n\nEnd.")]
    assert not warnings


def test_a_pdf_gives_pages_headings_and_whole_words():
    bodies = [drawn("Ferries", size=18) + drawn("The ferry leaves at nine, as the well-known time-",
                                                "table says. The café of\001ce is well-", "known in Baden-",
                                                "Baden.", y=670),
              drawn(PROSE, "2 Prices", "Five euros."), drawn(PROSE, PROSE)]
    pages = [drawn("The Handbook", y=760) + each + drawn(f"Page {i + 1} of 3", y=30) for i, each in enumerate(bodies)]
    outline = ["<</First 5 0 R/Last 5 0 R>>", "<</Title(Prices)/Parent 4 0 R/Dest[8 0 R/Fit]>>"]
    found, warnings = imported({"a.pdf": pdf(pages, catalogue="/Outlines 4 0 R", more=outline),
                                "b.pdf": pdf([drawn(f"Text of page {i}", y=760) + drawn(PROSE) for i in range(1, 5)])})
    assert fields(found["a.pdf"], "page", "line", "heading", "text") == [
        (1, 1, None, "The Handbook"),
        (1, 2, "Ferries", "Ferries\n\nThe ferry leaves at nine, as the well-known timetable says. The café office is "
                          "well-known in Baden-Baden."),
        (2, 2, "Ferries", PROSE), (2, 3, "2 Prices", "2 Prices\n\nFive euros."),
        (3, 2, "2 Prices", f"{PROSE}\n{PROSE}")]
    assert [each["text"].splitlines()[0] for each in found["b.pdf"]] == [f"Text of page {i}" for i in range(1, 5)]
    assert not warnings


def test_columns_are_read_in_turn_and_tables_by_row():
    left = ["The ferry leaves at nine and", "takes an hour. It has a small",
            "shop that sells hot tea and", "cold milk to all guests."]
    right = ["Bread needs salt and a lot", "of time. The oven must be",
             "hot before the loaf goes into", "it for about an hour."]
    rows = [("The first ferry of Monday", "Leaves the north pier early"),
            ("The last ferry of Friday", "Stays in the port")] * 2

    def by_row(pairs):
        return "".join(drawn(a, y=700 - 12 * i) + drawn(b, x=320, y=700 - 12 * i) for i, (a, b) in enumerate(pairs))

    pages = [drawn(*left) + drawn(*right, x=320), by_row(zip(left, right, strict=True)), by_row(rows)]
    found = imported({"a.pdf": pdf(pages)})[0]["a.pdf"]
    assert [each["text"].split() for each in found] == [" ".join(each).split()
                                                        for each in (left + right, left + right, sum(rows, ()))]


def test_bad_documents_are_named_and_keep_their_passages():
    picture = "q 500 0 0 700 0 0 cm BI /W 1 /H 1 /BPC 8 /CS /G ID a EI Q"
    lock = f"/Encrypt<</Filter/Standard/V 1/R 2/P -4/O({'o' * 32})/U({'u' * 32})>>/ID[(a)(a)]"
    good = {"pdf": pdf([drawn("old")]), "docx": docx(paragraph("old")), "html": "old"}
    bad = {"locked.pdf": (pdf([drawn("a")], lock), "needs a password"), "scan.pdf": (pdf([picture]), "with OCR"),
           "cut.pdf": (good["pdf"][:99], "is damaged"), "empty.pdf": (b"", "is damaged"),
           "pages.pdf": (pdf([""] * 501), "more than 500 pages"),
           "lfs.pdf": ("version https://git-lfs.github.com/spec/v1", "Git LFS"),
           "locked.docx": (b"\xd0\xcf\x11\xe0", "password"), "cut.docx": (good["docx"][:-30], "not a zip file"),
           "bomb.docx": (docx(" " * 5_000_001), "unpacks to more than 5 MB"),
           "long.docx": (docx(paragraph("a" * 1_000_001)), "more than 1 MB of text"),
           "deep.docx": (docx("<w:p>" * 20_000), "nested"),
           "laughs.docx": (docx('<!DOCTYPE a [<!ENTITY b "c">]><a>&b;</a>'), "entities"),
           "deep.html": ("<div>" * 20_000, "nested"),
           "bomb.html": (gzip.compress(b" " * 5_000_001), "larger than 5 MB")}
    imported({name: good[name.partition(".")[2]] for name in bad})
    files = {name: content for name, (content, _) in bad.items()} | {"part.pdf": pdf([picture, drawn("new")])}
    found, warnings = imported(files, "--max-size", "1")
    for name, (_, reason) in bad.items():
        assert reason in warnings[name] and "old passages are kept" in warnings[name], warnings[name]
        assert fields(found[name], "text") == [("old",)]
    assert fields(found["part.pdf"], "page", "text") == [(2, "new")] and "from page 1," in warnings["part.pdf"]


@pytest.mark.skipif(sys.platform != "linux", reason="the reader has a memory limit only on Linux (docs/import.md)")
def test_a_file_that_ends_the_reader_does_not_end_the_import():
    packer = zlib.compressobj(wbits=-15)
    megabyte = packer.compress(b" " * 2**20) + packer.flush(zlib.Z_FULL_FLUSH)
    # Each form draws the next one ten times.
    content = "/X Do " * 10
    forms = [f"<</Subtype/Form/BBox[0 0 9 9]/Resources<</XObject<</X {5 + i} 0 R>>>>/Length {len(content)}>>\n"
             f"stream\n{content}\nendstream" for i in range(12)]
    files = {"a.html": "before", "b.pdf": pdf([b"x\x9c" + megabyte * 3000]), "c.html": "between",
             "d.pdf": pdf(["/X Do"], more=forms).replace(b"/Font<</F 3", b"/XObject<</X 4"),
             "e.html": "<p>" * 1_600_000 + "slow", "f.html": "after"}
    found, warnings = imported(files, "--max-size", "1")
    assert set(found) == {"a.html", "c.html", "f.html"} and set(warnings) == {"b.pdf", "d.pdf", "e.html"}
    assert all("too much" in each for each in warnings.values()), warnings


def test_a_missing_package_is_named_with_its_files():
    os.mkdir("modules")
    for name in ("pypdfium2", "chardet"):
        pathlib.Path(f"modules/{name}.py").write_text("raise ModuleNotFoundError(name=__name__)", encoding="utf-8")
    found, warnings = imported({"a.pdf": pdf([drawn("a")]), "b.txt": "Паром".encode("cp1251"), "c.html": "<p>c",
                                "d.docx": docx(paragraph("d")), "e.txt": "café".encode("cp1252")})
    assert {name: each[0]["text"] for name, each in found.items()} == {"c.html": "c", "d.docx": "d", "e.txt": "café"}
    assert "grapedb[documents]" in warnings["a.pdf"] and "grapedb[documents]" in warnings["b.txt"]


def test_numbers_and_units_keep_their_meaning():
    raised = '<w:r><w:rPr><w:vertAlign w:val="superscript"/></w:rPr><w:t>{}</w:t></w:r>'.format
    more = (raised("1") + raised("2") + run_of(" ") + '<w:r><w:sym w:font="Symbol" w:char="F06D"/></w:r>' + run_of("m")
            + raised("2") + f'{run_of(" ")}<w:f><w:num>{run_of("1")}</w:num><w:den>{run_of("2")}</w:den></w:f>')
    page = "10<sup>12</sup> \u03bcm<sup>2</sup> "
    found, _ = imported({"a.docx": docx(paragraph("10", more=more)), "a.md": page + "1/2",
                         "a.html": page + "<math><mfrac><mn>1</mn><mn>2</mn></mfrac></math>",
                         "a.xhtml": '<?xml version="1.0"?><p><![CDATA[10^12 \u03bcm2]]> 1/2</p>'})
    assert [each[0]["text"] for each in found.values()] == ["10^12 \u03bcm2 1/2"] * 4


def test_lines_of_a_pdf_that_only_resemble_running_heads_stay():
    body = drawn(*(f"line {i} of the text" for i in range(9)), y=600)
    turned = "0 1 -1 0 612 0 cm\n" + drawn("first", "second", "Needs approval", "fourth", "last", y=500)
    found, warnings = imported({
        "flats.pdf": pdf([drawn(f"Apartment {12 + i}") + body + drawn(f"Status: {each}", y=100)
                          for i, each in enumerate(["open", "open", "paid", "open"])]),
        "turned.pdf": pdf([turned.replace("first", f"first{'s' * i}").replace("last", f"last{'s' * i}")
                           for i in range(3)]),
        "marker.pdf": pdf([body + drawn("x", y=20, size=0.01)])})
    texts = {name: " ".join(each["text"] for each in payloads) for name, payloads in found.items()}
    assert texts["flats.pdf"].count("Apartment") == texts["flats.pdf"].count("Status") == 4
    assert texts["turned.pdf"].count("Needs approval") == 3 and "line 8" in texts["marker.pdf"] and not warnings


def test_a_scan_with_a_stamp_gets_a_warning():
    picture = "q 600 0 0 700 0 0 cm BI /W 1 /H 1 /BPC 8 /CS /G ID x EI Q\n"
    found, warnings = imported({"a.pdf": pdf([picture + drawn("Scanned with a phone")])})
    assert found["a.pdf"][0]["text"] == "Scanned with a phone" and "may need OCR" in warnings["a.pdf"]
