/**
 * JSON with integers that a `number` cannot hold exactly: they are `bigint` in JavaScript.
 * JSON.parse() and JSON.stringify() do the work. Only texts that contain such integers take a detour.
 */
import { GrapeError } from './errors.js';

/** Marks integers that are passed through JSON as strings. */
const MARK = `bigint ${crypto.getRandomValues(new Uint32Array(4)).join('-')} `;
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
/** JSON loses their content even if they have members, such as the `code` of an error. */
const OPAQUE = new Set(['Error', 'RegExp', 'ArrayBuffer', 'SharedArrayBuffer', 'DataView', 'Blob', 'File']);

function refuse(name: string, what: unknown): never {
  throw new GrapeError('GRAPE_E_INVALID', `${name}: ${String(what)} cannot be converted to JSON`,
                       undefined, 'wrong_type', name);
}

/** Whether the classes of an object have private fields, getters or methods, which can hold its content. */
function mayHideContent(value: object): boolean {
  if (isPlain(value)) return false;
  const prototype = Object.getPrototypeOf(value) as object;
  return Reflect.ownKeys(prototype).some((key) => key !== 'constructor')
    || /[\s{;]#[\p{L}_$]/u.test(String(prototype.constructor)) || mayHideContent(prototype);
}

/** Refuses objects whose content is not in their members. Unlike classes, tags are the same in all realms. */
function checkKind(value: object, name: string, hasMembers: boolean): void {
  const tag = Object.prototype.toString.call(value);
  if (tag === '[object Object]' && !hasMembers && mayHideContent(value)) {
    refuse(name, `an instance of ${value.constructor?.name} without public fields or toJSON()`);
  }
  if (tag === '[object Object]' || tag === '[object Boolean]') return;
  if (tag === '[object Number]') return check(Number(value), name, 0);
  const kind = tag.slice('[object '.length, -1);
  if (!hasMembers || value instanceof Error || OPAQUE.has(kind)) refuse(name, kind);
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
    for (const each of value) {
      if (typeof each === 'symbol' || (typeof each === 'function' && !each.toJSON)) refuse(name, `a ${typeof each}`);
      check(each, name, depth + 1);
    }
  } else if (value[Symbol.iterator] || value[Symbol.asyncIterator] || typeof value.then === 'function') {
    refuse(name, value[Symbol.toStringTag] ?? 'the object');
  } else {
    const keys = Object.keys(value);
    checkKind(value, name, keys.length > 0);
    for (const key of keys) check(value[key], key, depth + 1);
  }
}

/** Also true for `{}` of another realm, such as that of a test framework. */
function isPlain(value: object): boolean {
  return Object.getPrototypeOf(Object.getPrototypeOf(value) ?? value) === null;
}

/**
 * Refuses objects in the filter of a write that JSON would turn into `{}`, which matches all points:
 * `{ id: undefined }`, or an instance of a class that has only private fields. The library checks the rest.
 */
export function checkConditions(filter: unknown): void {
  JSON.stringify(filter, (_, part: unknown) => {
    if (typeof part !== 'object' || part === null) return null;
    if (Array.isArray(part)) return part;
    const [name] = Object.keys(part);
    if (name === undefined && !isPlain(part)) refuse('filter', part.constructor?.name);
    const isDropped = (each: unknown) => ['undefined', 'function', 'symbol'].includes(typeof each);
    if (name === undefined || !Object.values(part).every(isDropped)) return part;
    throw new GrapeError('GRAPE_E_INVALID', `filter: ${name} has no value that restricts the points`,
                         undefined, 'filter_without_value', 'filter');
  });
}

export function stringify(value: unknown, name = 'request'): string {
  check(value, name, 0);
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
