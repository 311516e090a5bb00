/**
 * JSON with integers that a `number` cannot hold exactly: they are `bigint` in JavaScript.
 * JSON.parse() and JSON.stringify() do the work. Only texts that contain such integers take a detour.
 */
import { randomUUID } from 'node:crypto';

import { GrapeError } from './errors.js';
import { isFilterJson } from './filters.js';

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

/**
 * A replacer for JSON.stringify() that refuses parts of a filter such as `{ should: [] }`,
 * `{ lt: undefined }`, or an instance of a class that has only private fields.
 */
function refuseMissingValues(member: string, part: unknown): unknown {
  if (typeof part !== 'object' || part === null) return null;
  const [name] = Object.keys(part);
  if (name === undefined && !Array.isArray(part) && !isPlain(part)) {
    refuse('filter', part.constructor?.name);
  }
  const neverEmpty = Array.isArray(part) ? ['should', 'conditions'] : ['range', 'values_count'];
  const needsValue = name !== undefined || neverEmpty.includes(member);
  // Only `nested` has a member `filter`. Its conditions may still be instances of Filter.
  const isAlwaysTrue = member === 'filter' && matches(JSON.parse(stringify(part)), false);
  if (!needsValue || (!isAlwaysTrue && Object.values(part).some((each) => each != null))) return part;
  const where = isAlwaysTrue ? 'nested.filter' : name ?? member;
  throw new GrapeError('GRAPE_E_INVALID', `filter: ${where} has no value that restricts the points`);
}

/**
 * Evaluates a filter as if each condition had the result `assumed`, and the opposite in `must_not`. If a
 * filter is true even when `assumed` is false, it matches all points.
 */
function matches(part: unknown, assumed: boolean): boolean {
  if (typeof part !== 'object' || part === null || !isFilterJson(part)) return assumed;
  const count = (clause: unknown, result: boolean) =>
    conditions(clause).filter((each) => matches(each, result)).length;
  return count(part.must, assumed) === conditions(part.must).length
    && count(part.must_not, !assumed) === 0
    && (part.should == null || count(part.should, assumed) > 0)
    && (part.min_should == null || count(part.min_should.conditions, assumed) >= part.min_should.min_count);
}

function conditions(clause: unknown): unknown[] {
  return [clause ?? []].flat();
}

/** Checks the filter that selects the points of a write; see docs/languages.md. */
export function checkConditions(filter: unknown): void {
  if (filter == null) return;
  JSON.stringify(filter, refuseMissingValues);
  const plain = JSON.parse(stringify({ filter })).filter;
  if (matches(plain, false) && Object.keys(plain).length > 0) {
    throw new GrapeError('GRAPE_E_INVALID', 'filter: matches all points; use {} if that is intended');
  }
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
