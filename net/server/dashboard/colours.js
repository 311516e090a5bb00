// Assigns the colours of the map to the values of a field. A colour is a class in style.css.
import { isAddressable, isNumber, pathsOf, shorten, valueText } from "./format.js";

const CATEGORIES_MAX = 8, RANGES_MAX = 5, LABEL_CHARACTERS_MAX = 32;

// Returns the distinct values as text, the most frequent first.
function categoriesOf(values) {
  const counts = new Map();
  for (const text of values.map(valueText)) counts.set(text, (counts.get(text) ?? 0) + 1);
  return [...counts.keys()].sort((a, b) => counts.get(b) - counts.get(a) || a.localeCompare(b));
}

// Each range has about as many values as the others.
function byRange(values) {
  const sorted = values.toSorted((a, b) => Number(a > b) - Number(a < b));
  const quantile = (_, i) => sorted[Math.floor(i * sorted.length / RANGES_MAX)];
  const starts = [...new Set(Array.from({ length: RANGES_MAX }, quantile))];
  const legend = starts.map((start, i) => {
    const end = i + 1 < starts.length ? sorted.findLast((value) => value < starts[i + 1]) : sorted.at(-1);
    return { colour: `range${i}`, label: start === end ? String(start) : `${start} to ${end}` };
  });
  return { legend, colourOf: (value) => `range${starts.findLastIndex((start) => start <= value)}` };
}

function byCategory(categories) {
  const shown = categories.slice(0, CATEGORIES_MAX), others = categories.length - shown.length;
  const legend = shown.map((text, i) => ({ colour: `category${i}`, label: shorten(text, LABEL_CHARACTERS_MAX) }));
  if (others) legend.push({ colour: "other", label: `${others} other ${others === 1 ? "value" : "values"}` });
  return { legend, colourOf: (value) => legend[shown.indexOf(valueText(value))]?.colour ?? "other" };
}

// `values` has undefined for a point without the field. Returns the colour of each value, and the legend.
export function assignColours(values) {
  const present = values.filter((value) => value !== undefined), categories = categoriesOf(present);
  const isRange = categories.length > CATEGORIES_MAX && present.every(isNumber);
  const { legend, colourOf } = isRange ? byRange(present) : byCategory(categories);
  if (present.length < values.length) legend.push({ colour: "missing", label: "no value" });
  return { legend, colours: values.map((value) => value === undefined ? "missing" : colourOf(value)) };
}

// Returns the fields of the payloads, and the default for colouring: a common field with few, repeated values.
export function colourFields(rows) {
  const paths = pathsOf(rows).filter(isAddressable);
  const candidates = paths.map((path) => {
    const values = rows.filter((row) => row.has(path)).map((row) => row.get(path));
    return { path, present: values.length, distinct: categoriesOf(values).length };
  }).filter(({ present, distinct }) => distinct > 1 && 2 * distinct <= present && 2 * present >= rows.length);
  return { paths, best: candidates.sort((a, b) => a.distinct - b.distinct)[0]?.path ?? "" };
}
