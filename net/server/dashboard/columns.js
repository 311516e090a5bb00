// The table of points, with a column for each field of the payloads.
import { button, numeric, table } from "./dom.js";
import { fieldsOf, idText, isNumber, shorten, valueText } from "./format.js";

const COLUMNS_MAX = 24, CELL_CHARACTERS_MAX = 160, NAME_CHARACTERS_MAX = 40;
// Longer texts are wrapped.
const LINE_CHARACTERS_MAX = 20;
const UUID = /^[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}$/;

const valuesOf = (path, rows) => rows.filter((row) => row.has(path)).map((row) => row.get(path));
const widthOf = (path, rows) => Math.max(...valuesOf(path, rows).map((value) => valueText(value).length));

// Returns the most common fields, sorted by name. Wrapped texts come first, because they usually describe the point.
function choosePaths(rows) {
  const counts = new Map();
  for (const path of rows.flatMap((row) => [...row.keys()])) counts.set(path, (counts.get(path) ?? 0) + 1);
  const paths = [...counts.keys()].sort((a, b) => counts.get(b) - counts.get(a)).slice(0, COLUMNS_MAX).sort();
  const wrapped = paths.filter((path) => widthOf(path, rows) > LINE_CHARACTERS_MAX);
  return [...new Set([...wrapped, ...paths])];
}

function columnOf(path, rows) {
  const title = shorten(path, NAME_CHARACTERS_MAX), width = widthOf(path, rows);
  if (valuesOf(path, rows).every(isNumber)) return numeric(title);
  if (width <= LINE_CHARACTERS_MAX) return title;
  return { title, className: width > CELL_CHARACTERS_MAX / 2 ? "text wide" : "text" };
}

// A UUID keeps both ends, because those that are made from the time begin alike.
function idButton(id, open) {
  const text = idText(id);
  const shown = UUID.test(text) ? `${text.slice(0, 4)}…${text.slice(-6)}` : shorten(text, NAME_CHARACTERS_MAX);
  return Object.assign(button(shown, () => open(id)), { title: `Show the point ${text}` });
}

// `actions` has three functions of an id: `open`, `similar`, which may be null, and `hover`, which gets null when the
// pointer leaves a row.
export function pointTable(points, actions) {
  if (!points.length) return "";
  const rows = points.map((point) => fieldsOf(point.payload)), paths = choosePaths(rows);
  const omitted = rows.map((row) => row.size - paths.filter((path) => row.has(path)).length);
  const columns = [{ title: "Id", className: "id" }, actions.similar && { title: "", className: "actions" },
    "score" in points[0] && numeric("Score"), ...paths.map((path) => columnOf(path, rows)),
    omitted.some(Boolean) && "…"];
  const cells = points.map(({ id, score }, i) => [
    idButton(id, actions.open),
    button("Similar", () => actions.similar(id)),
    isNumber(score) ? Number(score).toPrecision(4) : "",
    ...paths.map((path) => rows[i].has(path) ? shorten(valueText(rows[i].get(path)), CELL_CHARACTERS_MAX) : ""),
    omitted[i] ? button(`${omitted[i]} more`, () => actions.open(id)) : "",
  ].filter((_, j) => columns[j]));
  const node = table(columns.filter(Boolean), cells);
  node.querySelectorAll("tbody tr").forEach((row, i) => {
    row.onpointerenter = () => actions.hover(points[i].id);
    row.onpointerleave = () => actions.hover(null);
  });
  return node;
}
