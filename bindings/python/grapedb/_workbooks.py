"""Reads a sheet of an .xlsx file, for `grape import`."""

from __future__ import annotations

import re
from typing import Any

from ._frames import need
from .errors import InvalidError

_TITLE_ROWS_MAX = 8
_NUMBER = re.compile(r"\s*-?(0|[1-9]\d*)(\.\d+)?\s*")
_FORMATTED_NUMBER = re.compile(r"\s*[-$€£]*\d+([,.' \xa0]\d+)*\s*[%$€£]?\s*")
_LOCAL_DATE = re.compile(r"\s*\d\d?([./])\d\d?\1\d{4}\b.*")


def _filled_rows(sheet: Any) -> list[tuple[Any, ...]]:
    return [row for row in sheet.iter_rows() if any(each.value is not None for each in row)]


def _header_with(field: str, rows: list[tuple[Any, ...]]) -> int | None:
    return next((i for i, row in enumerate(rows[:_TITLE_ROWS_MAX])
                 if any(str(each.value).strip().lower() == field.lower() for each in row)), None)


def _column_warnings(name: str, cells: list[Any]) -> list[str]:
    """Names the cells that a filter on numbers or dates would miss."""
    errors = [each for each in cells if each.data_type == "e"]
    values = [each for each in cells if each.value is not None and each.data_type != "e"]
    texts = [each for each in values if isinstance(each.value, str)]
    found = [f"errors in {name!r}, such as {each.value} in {each.coordinate}, become null" for each in errors[:1]]
    if not texts:
        return found
    example = f"such as {texts[0].value[:40]!r} in {texts[0].coordinate}"
    if all(_NUMBER.fullmatch(each.value) for each in texts):
        found.append(f"{name!r} has numbers that are stored as text, {example}; --type '{name}=number' converts them")
    elif all(_LOCAL_DATE.fullmatch(each.value) for each in texts):
        found.append(f"{name!r} has dates that stay text, {example}; filters need dates such as 2024-01-31")
    elif all(_FORMATTED_NUMBER.fullmatch(each.value) and not each.value.isdigit() for each in texts):
        found.append(f"{name!r} has numbers with units or marks that stay text, {example}")
    elif len(texts) < len(values):
        found.append(f"{name!r} has text among other values, {example}")
    return found


def read_sheet(path: str, field: str) -> tuple[list[str], list[list[Any]], list[str]]:
    """Returns the names of the columns, the rows and warnings. A column without a name is to be left out.

    It reads the first sheet that has the column `field`, or else the first that is not empty.
    """
    with open(path, "rb") as file:
        book, formulas = (need("openpyxl").load_workbook(file, data_only=each) for each in (True, False))
    sheets = [(sheet, rows) for sheet in book.worksheets if (rows := _filled_rows(sheet))]
    sheet, rows = next((each for each in sheets if _header_with(field, each[1]) is not None),
                       sheets[0] if sheets else (book.worksheets[0], []))
    first = _header_with(field, rows)
    if first is None:
        first = next((i for i, row in enumerate(rows[:_TITLE_ROWS_MAX])
                      if sum(each.value is not None for each in row) > 1), 0)
    names = ["" if each.value is None else str(each.value).strip() for each in (rows[first] if rows else [])]
    if field not in names:
        names = [field if each.lower() == field.lower() else each for each in names]
    rows = rows[first + 1:]
    warnings = [f"formulas without a saved result, such as that in {each.coordinate}, become null; a spreadsheet "
                "program saves the results" for row in formulas[sheet.title].iter_rows() for each in row
                if each.data_type == "f" and sheet[each.coordinate].value is None][:1]
    if first != 0 or len(book.worksheets) > 1:
        warnings.append(f"only the sheet {sheet.title!r} is read, from its header {', '.join(names)} on")
    for i, name in enumerate(names):
        values = [row[i].value for row in rows]
        is_left_out = not name and values in ([None] * len(values), list(range(len(values))))
        if not is_left_out and (not name or names.count(name) > 1):
            raise InvalidError(f"column {i + 1} has no name, or that of another one")
        if name and name != field:
            warnings += _column_warnings(name, [row[i] for row in rows])
    return names, [[None if each.data_type == "e" else each.value for each in row] for row in rows], warnings
