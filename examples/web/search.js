// The demo's reverse dictionary, in a page that needs only static files. The first visit imports the definitions
// into the browser's file system. bindings/web/README.md says how to start it.
import { open } from '../../bindings/web/dist/web/src/index.js';

const DIM = 384;
const POINTS_PER_REQUEST = 1000;
const LIMIT = 8;
const input = document.querySelector('input');
const status = document.querySelector('#status');

async function download(name) {
  const response = await fetch(`../demo/data/${name}`);
  if (!response.ok) throw new Error(`${name}: HTTP status ${response.status}`);
  return response;
}

async function downloadLines(name) {
  return (await (await download(name)).text()).trim().split('\n');
}

/** Reads a NumPy file of 16-bit floats. */
async function downloadVectors(name) {
  const buffer = await (await download(name)).arrayBuffer();
  return new Float16Array(buffer, 10 + new DataView(buffer).getUint16(8, true));
}

/** The alias is created last, so an interrupted import is repeated. */
async function importWords(db) {
  const [lines, vectors] = await Promise.all([downloadLines('definitions.jsonl'), downloadVectors('definitions.npy')]);
  await db.deleteCollection('definitions');
  // So few vectors need no graph.
  const words = await db.createCollection('definitions', {
    vectors: { size: DIM, distance: 'Cosine' }, optimizers_config: { indexing_threshold: 0 },
  });
  for (let row = 0; row < lines.length; row += POINTS_PER_REQUEST) {
    status.textContent = `Importing: ${row} of ${lines.length}`;
    const payloads = lines.slice(row, row + POINTS_PER_REQUEST).map((line) => JSON.parse(line));
    const ids = payloads.map((payload) => payload.id);
    await words.upsert({ ids, payloads, vectors: vectors.subarray(row * DIM, (row + ids.length) * DIM) });
  }
  await words.createIndex('definition',
                          { type: 'text', stopwords: 'english', stemmer: { type: 'snowball', language: 'english' } });
  await db.flush();
  await db.createAlias('words', 'definitions');
}

function element(tag, ...children) {
  const made = document.createElement(tag);
  made.append(...children);
  return made;
}

function show(words, list, title, hits) {
  document.querySelector(list).previousElementSibling.textContent = title;
  document.querySelector(list).replaceChildren(...hits.map((hit) => {
    const button = element('button', hit.payload.words.join(', '));
    button.onclick = () => showSimilar(words, hit).catch(showError);
    return element('li', button, ` ${hit.payload.definition} `, element('small', hit.score.toFixed(2)));
  }));
}

async function showSimilar(words, hit) {
  const similar = await words.search(hit.id, { limit: LIMIT });
  show(words, '#by-meaning', `Similar in meaning to “${hit.payload.words[0]}”`, similar);
}

/** The page has no embedding model, so only the prepared descriptions have vectors. */
async function search(words, text, vector) {
  const started = performance.now();
  const [byWords, byMeaning] = await Promise.all([
    text.trim() === '' ? [] : words.search({ text }, { using: 'definition', limit: LIMIT }),
    vector === undefined ? [] : words.search(vector, { limit: LIMIT }),
  ]);
  if (text !== input.value) return;
  show(words, '#by-words', `By words (${(performance.now() - started).toFixed(0)} ms for the searches)`, byWords);
  if (vector === undefined && byWords.length > 0) await showSimilar(words, byWords[0]);
  else show(words, '#by-meaning', 'By meaning', byMeaning);
  document.querySelector('main').dataset.query = text;
}

function showError(error) {
  status.className = 'error';
  status.textContent = error.message;
}

async function start() {
  const [db, lines, vectors] =
    await Promise.all([open('dictionary'), downloadLines('queries.tsv'), downloadVectors('queries.npy')]);
  const isNew = !await db.collectionExists('words');
  if (isNew) await importWords(db);
  const words = db.collection('words');
  status.textContent = `${isNew ? 'Imported' : 'Opened'} ${(await words.count()).toLocaleString('en')} definitions `
    + `in ${(performance.now() / 1000).toFixed(1)} s.`;

  const prepared = new Map(lines.map((line, row) =>
    [line.split('\t')[0], Float32Array.from(vectors.subarray(row * DIM, (row + 1) * DIM))]));
  document.querySelector('datalist').append(...[...prepared.keys()].map((text) => new Option(text)));
  input.oninput = () => search(words, input.value, prepared.get(input.value)).catch(showError);
  input.disabled = false;
  input.focus();
}

start().catch(showError);
