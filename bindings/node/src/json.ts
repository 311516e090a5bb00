/**
 * JSON with integers that a `number` cannot hold exactly: they are `bigint` in JavaScript.
 * JSON.parse() and JSON.stringify() do the work. Only texts that contain such integers take a detour.
 */
import { randomUUID } from 'node:crypto';

import { GrapeError } from './errors.js';

/** Marks integers that are passed through JSON as strings. */
const MARK = `bigint ${randomUUID()} `;
const MARKED = new RegExp(`"${MARK}(-?\\d+)"`, 'g');
/** Also finds digits in strings, which is harmless. */
const MAY_BE_LARGE = /[[:,]-?\d{16,}[,\]}]/;
const STRING_OR_NUMBER = /"[^"\\]*(?:\\.[^"\\]*)*"|-?\d+(?:\.\d+)?(?:[eE][-+]?\d+)?/g;
const INTEGER = /^-?\d+$/;

export function parse(text: string): unknown {
  if (!MAY_BE_LARGE.test(text)) return JSON.parse(text);
  const marked = text.replace(STRING_OR_NUMBER, (token) =>
    INTEGER.test(token) && !Number.isSafeInteger(Number(token)) ? `"${MARK}${token}"` : token);
  return JSON.parse(marked, (_, value: unknown) =>
    typeof value === 'string' && value.startsWith(MARK) ? BigInt(value.slice(MARK.length)) : value);
}

/** Prevents a stack overflow if a value contains itself. The library allows less. */
const DEPTH_MAX = 500;

function refuse(name: string, what: unknown): never {
  throw new GrapeError('GRAPE_E_INVALID', `${name}: ${String(what)} cannot be converted to JSON`);
}

/** Refuses values that JSON.stringify() would replace by null or {}. `name` is their member. */
function check(value: any, name: string, depth: number): void {
  if (typeof value === 'number' && !Number.isFinite(value)) refuse(name, value);
  if (typeof value !== 'object' || value === null) return;
  if (depth > DEPTH_MAX) refuse(name, 'a value with so many levels');
  if (typeof value.toJSON === 'function') {
    if (value instanceof Date && Number.isNaN(value.getTime())) refuse(name, value);
    const json: unknown = value.toJSON(name);
    if (json !== value) return check(json, name, depth + 1);
  }
  if (Array.isArray(value)) {
    for (const each of value) check(each, name, depth + 1);
  } else if (value[Symbol.iterator] || value[Symbol.asyncIterator] || typeof value.then === 'function') {
    refuse(name, value[Symbol.toStringTag] ?? 'the object');
  } else {
    for (const key of Object.keys(value)) check(value[key], key, depth + 1);
  }
}

/** Also true for `{}` of another realm, such as that of a test framework. */
function isPlain(value: object): boolean {
  return Object.getPrototypeOf(Object.getPrototypeOf(value) ?? value) === null;
}

const LISTS_OF_CONDITIONS = new Set(['must', 'should', 'must_not', 'conditions']);

/** Returns whether a member of an object in a filter can exclude points. */
function restricts([name, value]: [string, unknown]): boolean {
  if (LISTS_OF_CONDITIONS.has(name) && Array.isArray(value)) return value.length > 0;
  return value != null && name !== 'min_count';
}

/**
 * Refuses parts of a filter that would not restrict the points, such as `{ lt: undefined }`,
 * `{ should: [] }`, or an instance of a class that has only private fields.
 */
export function checkConditions(filter: unknown): void {
  JSON.stringify(filter, (member, part: unknown) => {
    if (typeof part !== 'object' || part === null) return null;
    const [name] = Object.keys(part);
    if (name === undefined && !Array.isArray(part) && !isPlain(part)) {
      refuse('filter', part.constructor?.name);
    }
    const needsValue = name !== undefined || member === 'range' || member === 'values_count';
    if (!needsValue || Object.entries(part).some(restricts)) return part;
    throw new GrapeError('GRAPE_E_INVALID',
                         `filter: ${name ?? member} has no value that restricts the points; use {} to select all`);
  });
}

export function stringify(value: unknown): string {
  check(value, 'request', 0);
  try {
    return JSON.stringify(value);
  } catch (error) {
    if (!(error instanceof TypeError)) throw error;
  }
  // It contains a bigint.
  const text = JSON.stringify(value, (_, each: unknown) =>
    typeof each === 'bigint' ? MARK + each.toString() : each);
  return text.replace(MARKED, '$1');
}
