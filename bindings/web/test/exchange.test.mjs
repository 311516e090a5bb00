// Tests that databases move between the web and this computer, and give the same answers to the last bit.
// The environment variable GRAPE_NATIVE is the path of the command `grape`.
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { test } from 'node:test';
import { fileURLToPath } from 'node:url';

import * as grape from 'grapedb-web';

import { Chromium } from './chromium.mjs';

const { create, change, searches } = JSON.parse(
  execFileSync('python3', ['-B', fileURLToPath(new URL('sample_requests.py', import.meta.url))]));

let seed = 1;
const random = () => (seed = seed * 48271 % 2147483647) / 2147483647;
const list = (count, make) => Array.from({ length: count }, (_, i) => make(i));

/** Adds a collection with a graph. */
function addGraph() {
  const batch = { ids: list(1000, (i) => i), vectors: list(1000, () => list(48, random)) };
  const collection_name = 'many';
  const optimizers_config = { indexing_threshold: 1 };
  create.push({ create_collection: { collection_name, vectors: { size: 48, distance: 'Euclid' }, optimizers_config } },
              { upsert_points: { collection_name, batch } }, { optimize: { collection_name } });
  searches.push(...list(20, (query) => ({ query_points: { collection_name, query: 1 + 7 * query } })));
}

/** Adds a collection for each kernel, with a length that is no multiple of a register. */
function addKernels() {
  for (const datatype of ['float32', 'float16', 'uint8']) {
    for (const distance of ['Cosine', 'Dot', 'Euclid', 'Manhattan']) {
      const collection_name = `${datatype} ${distance}`;
      const vector = () => list(107, () => datatype === 'uint8' ? Math.floor(256 * random()) : random() - 0.5);
      create.push({ create_collection: { collection_name, vectors: { size: 107, distance, datatype } } },
                  { upsert_points: { collection_name, batch: { ids: list(20, (i) => i), vectors: list(20, vector) } } });
      searches.push({ query_points: { collection_name, query: vector(), limit: 20 } });
    }
  }
}

addGraph();
addKernels();
const reads = [...searches, { scroll_points: { collection_name: 'all', limit: 1000, with_vector: true } }];

// Both of these take files and requests, and return files and results. Files are paths with Base64.

function natively(files, requests) {
  const top = mkdtempSync(join(tmpdir(), 'grape-'));
  const folder = join(top, 'db');
  try {
    for (const [path, text] of files) {
      mkdirSync(dirname(join(folder, path)), { recursive: true });
      writeFileSync(join(folder, path), text, 'base64');
    }
    const program = process.env.GRAPE_NATIVE;
    if (files.length === 0) execFileSync(program, ['create', folder, 'first', '--dim', '1']);
    writeFileSync(join(top, 'requests'), requests.map((each) => JSON.stringify(each)).join('\n'));
    const lines = execFileSync('sh', ['-c', '"$0" request db - <requests', program], { cwd: top, encoding: 'utf8' });
    const paths = readdirSync(folder, { recursive: true }).filter((path) => statSync(join(folder, path)).isFile());
    return [paths.map((path) => [path, readFileSync(join(folder, path), 'base64')]),
            JSON.stringify(lines.trim().split('\n').map((line) => JSON.parse(line)))];
  } finally {
    rmSync(top, { recursive: true });
  }
}

async function withPackage(grape, files, requestsJson) {
  const decode = ([path, text]) => [path, Uint8Array.from(atob(text), (letter) => letter.charCodeAt(0))];
  const encode = ([path, bytes]) => [path, btoa(Array.from(bytes, (byte) => String.fromCharCode(byte)).join(''))];
  await grape.deleteDatabase('db');
  if (files.length > 0) await grape.importDatabase('db', files.map(decode));
  const db = await grape.open('db');
  const results = [];
  for (const request of JSON.parse(requestsJson)) results.push(await db.request(request));
  await db.close();
  return [[...await grape.exportDatabase('db')].map(encode), JSON.stringify(results)];
}

async function exchange(onWeb) {
  const compare = async (files) => {
    const answers = [];
    for (const run of [natively, onWeb]) {
      const [{ problems }, ...results] = JSON.parse((await run(files, [{ verify: {} }, ...reads]))[1]);
      assert.deepEqual(problems, []);
      answers.push(results);
    }
    assert.equal(answers[0].at(-2).points.length, 20);
    assert.deepEqual(answers[1], answers[0]);
  };
  for (const [writer, changer] of [[natively, onWeb], [onWeb, natively]]) {
    const [files] = await writer([], create);
    await compare(files);
    await compare((await changer(files, change))[0]);
  }
}

test('databases move between Node.js and this computer', () => {
  grape.configure({ storage: 'memory' });
  return exchange((files, requests) => withPackage(grape, files, JSON.stringify(requests)));
});

test('databases move between Chromium and this computer', () =>
  Chromium.use((browser) => exchange((files, requests) => browser.run(withPackage, files, JSON.stringify(requests)))));
