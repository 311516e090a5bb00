// Runs the search that the form describes: { kind, query, filter, field, using, offset }, all as text.
import { request } from "./api.js";
import { countText, fieldsOf, idOf, idText, isAddressable, pathsOf, shorten } from "./format.js";
import { parseInput } from "./json.js";

const PAGE_POINTS = 20;

// The server reads a filter in its text form, too.
function filterOf(text) {
  if (!text) return undefined;
  return text.startsWith("{") ? parseInput("filter", text) : text;
}

const both = (filter, condition) => ({ must: filter ? [filter, condition] : [condition] });

// Reads a list of numbers, or a sparse vector or multivector in JSON.
function vectorOf(text) {
  if (/^(\{|\[\s*\[)/.test(text)) return parseInput("vector", text);
  return text.split(/[\s,[\]]+/).filter(Boolean).map((word) => {
    if (!Number.isFinite(Number(word))) throw new Error(`vector: "${shorten(word, 40)}" is not a number`);
    return Number(word);
  });
}

async function scroll(collection, caption, filter, search, signal) {
  const path = `${collection.path}/points/scroll`;
  const body = { filter, limit: PAGE_POINTS, offset: search.offset ? idOf(search.offset) : undefined };
  const { points, next_page_offset: next } = await request("POST", path, { body, signal });
  return { caption, points, path, body, next: next == null ? null : idText(next) };
}

async function rank(collection, caption, members, search, signal) {
  const path = `${collection.path}/points/query`, skipped = Number(search.offset ?? 0);
  const body = { ...members, limit: PAGE_POINTS, offset: skipped || undefined, with_payload: true };
  const { points } = await request("POST", path, { body, signal });
  const range = `${countText(skipped + 1)} to ${countText(skipped + points.length)}`;
  return { caption: `${caption}, ${range}`, points, path, body,
    next: points.length < PAGE_POINTS ? null : String(skipped + PAGE_POINTS) };
}

// Without a text index, the server compares bytes. So this looks for the text in any case, in the text fields of the
// first points. The result lists these fields in `scanned`, the longest first.
async function scanForWords(collection, filter, search, signal) {
  const first = await scroll(collection, "", filter, {}, signal);
  const rows = first.points.map((point) => fieldsOf(point.payload));
  const lengths = new Map(pathsOf(rows).filter(isAddressable).map((path) => [path,
    rows.flatMap((row) => row.get(path)).filter((value) => typeof value === "string").join("").length]));
  const scanned = [...lengths.keys()].filter((path) => lengths.get(path))
    .sort((a, b) => lengths.get(b) - lengths.get(a));
  if (!scanned.length) return { ...first, points: [], next: null, scanned };
  const should = scanned.map((key) => ({ key, match: { substring: search.query, ignore_case: true } }));
  const results = await scroll(collection, "Points that contain the text", both(filter, { should }), search, signal);
  return { ...results, scanned };
}

// Returns the first keys of the fields that a filter names. In the text form, an operator follows each field.
function keysIn(filter) {
  if (typeof filter === "string") {
    const field = /(?:^|[\s(])([\p{L}_][\p{L}\d_-]*)[^\s=<>!()]*\s*(?:[=<>!]|\s(?:not\s+)?(?:in|is|contains|matches|starts)\b)/giu;
    return [...filter.replace(/'[^']*'|"[^"]*"/g, "''").matchAll(field)].map((each) => each[1]);
  }
  if (filter === null || typeof filter !== "object") return [];
  if (typeof filter.key === "string") return filter.key.match(/^[^".[]+/) ?? [];
  const parts = Array.isArray(filter) ? filter : ["must", "should", "must_not", "min_should", "conditions", "nested",
    "is_empty", "is_null"].map((name) => filter[name]);
  return parts.flatMap(keysIn);
}

// Returns a hint if the filter names a field that the first points lack, and otherwise "".
export async function hintAtFields(collection, search, signal) {
  const keys = keysIn(filterOf(search.filter)).filter((key) => !/^(and|or|not)$/i.test(key));
  if (!keys.length) return "";
  const { points } = await scroll(collection, "", undefined, {}, signal);
  const known = [...new Set(points.flatMap((point) => Object.keys(point.payload ?? {})))].sort();
  const unknown = keys.find((key) => !known.includes(key));
  if (!unknown || !known.length) return "";
  return `The first points have no field "${shorten(unknown, 40)}", only: ${shorten(known.join(", "), 200)}`;
}

function questionOf(collection, { query: text, field, using = "" }) {
  const model = collection.models.get(using);
  if (!model) throw new Error("A question needs a vector that has a model.");
  return field ? { ask: { text, model, field } } : { text, model };
}

// Returns the points, a caption, the request (`path` and `body`), and the `offset` of the next page as `next`.
export function runSearch(collection, search, signal) {
  const { kind, query, field } = search, filter = filterOf(search.filter), using = search.using || undefined;
  const list = (caption, conditions) => scroll(collection, caption, conditions, search, signal);
  const best = (caption, members) => rank(collection, caption, { ...members, filter }, search, signal);
  if (!query) return list(filter ? "Points that match the filter" : "Points by id", filter);
  if (kind === "id") return list("Point with this id", both(filter, { has_id: [idOf(query)] }));
  if (kind === "vector") return best("Nearest points", { query: vectorOf(query), using });
  if (kind === "example") return best(`Similar to ${query}`, { query: { nearest: idOf(query) }, using });
  const byWords = (caption) => best(caption, { query: { text: query }, using: field });
  if (kind === "question") {
    // Only a program may have the model.
    return best("Best answers", { query: questionOf(collection, search), using }).catch((error) => {
      if (error.status !== 400 || !field) throw error;
      return byWords(`${error.message}. Best matches by words in ${field}`);
    });
  }
  return field ? byWords(`Best matches in ${field}`) : scanForWords(collection, filter, search, signal);
}
