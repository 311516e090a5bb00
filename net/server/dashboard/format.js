// Converts numbers, ids and payloads to text.
import { parseInput, stringify } from "./json.js";

const UNITS = ["B", "KiB", "MiB", "GiB", "TiB"];
const FIELD_DEPTH_MAX = 3;

export const countText = (count) => count.toLocaleString("en");
export const pointsText = (count) => `${countText(count)} ${count === 1 ? "point" : "points"}`;

export function bytesText(bytes) {
  const power = Math.min(Math.floor(Math.log2(bytes || 1) / 10), UNITS.length - 1);
  return `${(bytes / 1024 ** power).toFixed(power ? 1 : 0)} ${UNITS[power]}`;
}

// Marks the cut with an ellipsis, and never splits a surrogate pair.
export const shorten = (text, length) =>
  text.length <= length ? text : text.slice(0, length).replace(/[\ud800-\udbff]$/, "") + "…";

// A string id has quotes if idOf() would otherwise read it as another id.
export const idText = (id) => typeof id === "string" && /^\d*$|^["\s]|\s$/.test(id) ? stringify(id) : String(id);

export function idOf(text) {
  if (/^\d+$/.test(text)) return parseInput("id", text.replace(/^0+(?=\d)/, ""));
  return text.startsWith('"') ? parseInput("id", text) : text;
}

export const isNumber = (value) => typeof value === "number" || typeof value === "bigint";
export const isObject = (value) => typeof value === "object" && value !== null;

export function valueText(value) {
  if (typeof value === "string") return value || '""';
  const isList = Array.isArray(value) && value.length && !value.some(isObject);
  return isList ? value.map(valueText).join(", ") : stringify(value);
}

// Returns a Map from paths, as filters write them, to values. Each member of a nested object is a field.
export function fieldsOf(payload, prefix = "", depth = 1) {
  return new Map(Object.entries(payload ?? {}).flatMap(([key, value]) => {
    const path = prefix + (/^[\w-]+$/.test(key) ? key : stringify(key));
    const isNested = isObject(value) && !Array.isArray(value) && Object.keys(value).length && depth < FIELD_DEPTH_MAX;
    return isNested ? [...fieldsOf(value, `${path}.`, depth + 1)] : [[path, value]];
  }));
}

// Returns the paths in the results of fieldsOf(), in the order of their first use.
export const pathsOf = (rows) => [...new Set(rows.flatMap((fields) => [...fields.keys()]))];

// Paths of the API have no escape sequences, so some keys cannot be used in a request.
export const isAddressable = (path) => !path.includes("\\") && !path.includes('""');
