// The table of points, with a column for each field of the payloads.
import { button, numeric, table } from "./dom.js";
import { fieldsOf, idText, isNumber, shorten, valueText } from "./format.js";

const COLUMNS_MAX = 24, CELL_CHARACTERS_MAX = 160, NAME_CHARACTERS_MAX = 40;
// Longer texts are wrapped.
const LINE_CHARACTERS_MAX = 20;

// Returns the most common fields, sorted by name, so that their order is the same on every page.
function choosePaths(rows) {
  const counts = new Map();
  for (const path of rows.flatMap((row) => [...row.keys()])) counts.set(path, (counts.get(path) ?? 0) + 1);
  return [...counts.keys()].sort((a, b) => counts.get(b) - counts.get(a)).slice(0, COLUMNS_MAX).sort();
}

function columnOf(path, rows) {
  const title = shorten(path, NAME_CHARACTERS_MAX);
  const values = rows.filter((row) => row.has(path)).map((row) => row.get(path));
  if (values.every(isNumber)) return numeric(title);
  const length = Math.max(...values.map((value) => valueText(value).length));
  if (length <= LINE_CHARACTERS_MAX) return title;
  return { title, className: length > CELL_CHARACTERS_MAX / 2 ? "text wide" : "text" };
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
    button(shorten(idText(id), NAME_CHARACTERS_MAX), () => actions.open(id)),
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
