// Runs the cases with the Node.js package. README.md describes their format.
//
// usage: node runner.mjs PACKAGE CASES.json...    PACKAGE is the folder bindings/node, after build.sh
//
// Each case runs twice: upserts contain columns, and then lists of points, while searches are synchronous.
// node_calls.mjs maps calls to methods.
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { createRequire } from 'node:module';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';

import { Calls } from './node_calls.mjs';

const [folder, ...files] = process.argv.slice(2);
const load = createRequire(import.meta.url);
const grapedb = load(resolve(folder));
const { parse, stringify } = load(resolve(folder, 'dist/json.js'));

// Public functions that no case calls.
const UNCALLED = {
  'Collection.searchArrays': 'returns no points; bindings/node/test compares it with searchMany()',
  'Database.health': 'is not a request; bindings/node/test tests it',
  'Database.releaseMemory': 'changes no reply; bindings/node/test tests it',
  'Database.registerEmbedder': 'takes a function; bindings/node/test tests it',
  'Database.rest': 'is part of qdrantUrl()',
  'Database.transaction': 'takes a function; bindings/node/test tests it',
  'Filter.where': 'is only for cases with a filter as text; bindings/node/test tests it',
  'qdrantUrl': 'is for the package @qdrant/js-client-rest; bindings/node/test tests it',
};
const TOLERANCE = 1e-5;

/** Returns the content of a file. */
function readCases(path) {
  return parse(readFileSync(path, 'utf8'));
}

// --- public functions ---

const names = new Set();
const called = new Set();

/** Returns a function that records its calls. */
function recorded(name, original) {
  names.add(name);
  return function (...args) {
    called.add(name);
    return original.apply(this, args);
  };
}

/** Replaces the methods of a class. */
function recordMethods(owner, className) {
  for (const [name, { value }] of Object.entries(Object.getOwnPropertyDescriptors(owner))) {
    if (typeof value !== 'function' || name === 'constructor') continue;
    Object.defineProperty(owner, name, { value: recorded(`${className}.${name}`, value) });
  }
}

function recordedApi() {
  const api = { ...grapedb };
  for (const [name, value] of Object.entries(api)) {
    if (typeof value !== 'function') continue;
    if (/^[a-z]/.test(name)) api[name] = recorded(name, value);
    else {
      recordMethods(value, name);
      recordMethods(value.prototype, name);
    }
  }
  return api;
}

// --- comparison ---

/** Runs the steps of a case. */
class Case {
  #variables = new Map();  // the values of names such as "$version"

  constructor(calls) {
    this.calls = calls;
  }

  /** Returns a description of the outcome if it is not the expected one. */
  async run(step) {
    const wanted = step.error;
    const actual = this.#replace(step);
    let result;
    try {
      result = await this.calls.run(actual);
      while (step.until_error) await this.calls.run(actual);
    } catch (error) {
      const isRight = wanted && error.code === wanted.status && error.message.includes(wanted.message ?? '')
        && ['what', 'reason', 'field'].every((name) => wanted[name] === undefined || wanted[name] === error[name]);
      return isRight ? undefined : `${error.code} ${error.what}: ${error.stack}`;
    }
    const isRight = !wanted && (!('result' in step) || this.#matches(actual.result, result));
    return isRight ? undefined : stringify(result);
  }

  /** Replaces the names of variables that have a value. */
  #replace(value) {
    if (Array.isArray(value)) return value.map((each) => this.#replace(each));
    if (typeof value === 'object' && value !== null) {
      return Object.fromEntries(Object.entries(value).map(([name, each]) => [name, this.#replace(each)]));
    }
    return this.#variables.get(value) ?? value;
  }

  /** If `isExact`, objects must not have other members than the expected ones. */
  #matches(want, got, isExact = false) {
    if (Array.isArray(want)) {
      return Array.isArray(got) && want.length === got.length
        && want.every((each, i) => this.#matches(each, got[i], isExact));
    }
    if (typeof want === 'object' && want !== null) return this.#matchesObject(want, got ?? {}, isExact);
    if (typeof want === 'string' && want.startsWith('$')) {
      this.#variables.set(want, got);
      return got !== null && got !== undefined;
    }
    if (typeof want === 'number' && typeof got === 'number') {
      return want === got || (!Number.isInteger(want) || !Number.isInteger(got))
        && Math.abs(want - got) <= TOLERANCE * Math.max(1, Math.abs(want));
    }
    return want === (got ?? null);
  }

  #matchesObject(want, got, isExact) {
    if ('unordered' in want) {
      return want.unordered.length === got.length
        && want.unordered.every((each) => got.some((other) => this.#matches(each, other, isExact)));
    }
    if (typeof got !== 'object' || isExact && Object.keys(want).sort().join() !== Object.keys(got).sort().join()) {
      return false;
    }
    return Object.entries(want).every(([name, each]) =>
      this.#matches(each, got[name], isExact || name === 'payload' || name === 'vector'));
  }
}

/** Returns whether all steps had the expected outcome. */
async function runCase(api, steps, usesRows) {
  const temporary = mkdtempSync(join(tmpdir(), 'grape-'));
  const calls = new Calls(api, temporary, usesRows);
  try {
    await calls.open();
    const own = new Case(calls);
    for (const step of steps) {
      const outcome = await own.run(step);
      if (outcome === undefined) continue;
      console.log(`  ${stringify(step)}\n  returned ${outcome}`);
      return false;
    }
    return true;
  } finally {
    await calls.end();
    rmSync(temporary, { recursive: true });
  }
}

const api = recordedApi();
let passed = 0;
let failed = 0;
for (const path of files) {
  const { setup = [], cases } = readCases(path);
  for (const { name, steps } of cases) {
    const isRight = await runCase(api, [...setup, ...steps], false)
      && await runCase(api, [...setup, ...steps], true);
    if (!isRight) console.log(`FAILED ${name}`);
    if (isRight) passed++;
    else failed++;
  }
}
const uncalled = [...names].filter((name) => !called.has(name) && !(name in UNCALLED)).sort();
console.log(`${called.size} of ${names.size} public methods were called`);
for (const [name, reason] of Object.entries(UNCALLED)) console.log(`not called: ${name}: ${reason}`);
for (const name of uncalled) console.log(`FAILED no case calls ${name}`);
console.log(`conformance node: ${passed} passed, ${failed} failed`);
console.log(`${passed} passed, ${failed + uncalled.length} failed, 0 skipped`);
process.exitCode = failed + uncalled.length > 0 ? 1 : 0;
