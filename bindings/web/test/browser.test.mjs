// Tests the package in Chromium. If GRAPE_SCREENSHOT is set, a picture of the example page is written there.
// The functions that are passed to run() are executed in the page.
/* global document, window, Worker */
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { test } from 'node:test';

import { Chromium, PACKAGE } from './chromium.mjs';

const BATCH = 50;

/**
 * Writes batches without end or until one fails, and returns how many points are acknowledged after `batches`.
 * Every other batch is large enough for the vector log, and some are followed by a flush.
 */
async function keepWriting(grape, batch, batches) {
  window.db = await grape.open('db');
  const vectors = { small: { size: 2, distance: 'Dot' }, large: { size: 512, distance: 'Dot' } };
  const words = await window.db.createCollection('words', { vectors, if_not_exists: true });
  const first = await words.count();
  return new Promise((resolve) => {
    let count = first;
    const write = async () => {
      for (let i = 1; ; i++) {
        const vectorOf = (id) => i % 2 === 0 ? { small: [id, 1] } : { small: [id, 1], large: Array(512).fill(id) };
        const ids = Array.from({ length: batch }, (_, row) => count + row);
        await words.upsert(ids.map((id) => ({ id, vector: vectorOf(id), payload: { id } })));
        count += batch;
        if (i === batches) resolve([count]);
        if (i % 7 === 0) await window.db.flush();
      }
    };
    write().catch((error) => resolve([count, error.message]));
  });
}

async function checkWritten(browser, acknowledged) {
  const [count, right, problems] = await browser.run(async (grape) => {
    const db = await grape.open('db', { create: false });
    let right = 0;
    for await (const { id, payload, vectors } of db.collection('words').scroll({ with_vector: true })) {
      if (id === right && payload.id === id && vectors.small[0] === id && (vectors.large?.[511] ?? id) === id) right++;
    }
    const found = [await db.collection('words').count(), right, (await db.verify()).problems];
    await db.close();
    return found;
  });
  assert.ok(count >= acknowledged && count % BATCH === 0, `${count} points, ${acknowledged} were acknowledged`);
  assert.deepEqual([right, problems], [count, []]);
}

test('acknowledged writes survive closing the page, reloading it, and killing the browser', () =>
  Chromium.use(async (browser) => {
    const kill = () => browser.kill().then(() => browser.start());
    for (const [round, interrupt] of [kill, () => browser.closeTab(), () => browser.send('/refresh', {}), kill].entries()) {
      await browser.openTab();
      const [acknowledged, error] = await browser.run(keepWriting, BATCH, 11 + round);
      assert.equal(error, undefined);
      await interrupt();
      await checkWritten(browser, acknowledged);
    }
  }));

test('a full quota loses nothing', () => Chromium.use(async (browser) => {
  const setQuota = (quotaSize) => browser.send('/goog/cdp/execute',
    { cmd: 'Storage.overrideQuotaForOrigin', params: { origin: browser.origin, quotaSize } });
  await setQuota(16 << 20);
  const [acknowledged, error] = await browser.run(keepWriting, BATCH, 1000);
  assert.match(error, /the storage quota of this site is used up/);
  assert.ok(acknowledged > 10 * BATCH);
  assert.equal(await browser.run(() => window.db.collection('words').count()), acknowledged);
  await browser.run(() => window.db.close().catch(() => undefined));
  await setQuota(undefined);
  await checkWritten(browser, acknowledged);
}));

test('pages and workers use the package', (t) => Chromium.use(async (browser) => {
  await t.test('a page has a worker, which needs no shared memory', async () => {
    assert.deepEqual(await browser.run(async (grape) => {
      window.db = await grape.open('db');
      window.db.registerEmbedder('length', async (texts) => texts.map((text) => [text.length, 1]));
      const words = await window.db.createCollection('words', { vectors: { size: 2, distance: 'Euclid' } });
      const numbers = new Float32Array([9, 9, 1, 1, 5, 1]);
      await words.upsert({ ids: new BigUint64Array([1n, 2n ** 63n]), vectors: numbers.subarray(2) });
      const [hit] = await words.search({ text: 'seven', model: 'length' }, { with_vector: true });
      const progress = [];
      await window.db.backup('copy', { progress: (...counts) => progress.push(counts) });
      const stop = new AbortController();
      const calls = [window.db.optimize(), words.delete({}, { signal: stop.signal }).catch((reason) => reason),
                     (async () => words.searchSync([1, 1]))().catch((error) => error.code)];
      stop.abort('stopped');
      return [window.crossOriginIsolated, numbers.length, String(hit.id), [...hit.vector], progress.at(-1),
              ...(await Promise.all(calls)).slice(1), await words.count(), await grape.listDatabases()];
    }), [false, 6, String(2n ** 63n), [5, 1], [2, 2], 'stopped', 'GRAPE_E_UNSUPPORTED', 2, ['copy', 'db']]);
  });

  await t.test('a second tab can open only other databases, until the first one closes its own', async () => {
    const count = (grape, name) => grape.open(name).then(
      (db) => db.collection('words').count().finally(() => db.close()), (error) => `${error.code} ${error.message}`);
    const first = await browser.openTab();
    assert.equal(await browser.run(count, 'db'), 'GRAPE_E_BUSY db: in use by another tab or worker');
    assert.equal(await browser.run(count, 'copy'), 2);
    await browser.showTab(first);
    await browser.run(() => window.db.close());
    await browser.openTab();
    assert.equal(await browser.run(count, 'db'), 2);
  });

  await t.test('in a worker, the library runs on its thread', async () => {
    const program = `import { open } from '${browser.origin}${PACKAGE}';
      postMessage((await open('db')).collection('words').searchSync([1, 1])[0].id);`;
    assert.equal(await browser.run((_, text) => new Promise((resolve) => {
      const worker = new Worker(URL.createObjectURL(new Blob([text], { type: 'text/javascript' })), { type: 'module' });
      worker.onmessage = worker.onerror = (event) => resolve(event.data ?? event.message);
    }), program), 1);
  });
}));

test('the example page finds words, also after a reload', () => Chromium.use(async (browser) => {
  const ask = (_, text) => new Promise((resolve) => {
    const look = () => {
      const words = (list) => [...document.querySelectorAll(`#${list} button`)].map((each) => each.textContent);
      const input = document.querySelector('input');
      if (!input.disabled && input.value !== text) {
        input.value = text;
        input.dispatchEvent(new Event('input'));
      }
      const status = document.querySelector('#status');
      if (status.className === 'error' || document.querySelector('main').dataset.query === text) {
        resolve([status.textContent, words('by-words'), words('by-meaning')]);
      } else {
        setTimeout(look, 100);
      }
    };
    look();
  });
  await browser.visit('/examples/web/index.html');
  const [imported, , byMeaning] = await browser.run(ask, 'ceremony in which two people marry');
  assert.match(imported, /^Imported 15,017 /);
  assert.match(byMeaning[0], /^wedding/);
  if (process.env.GRAPE_SCREENSHOT) writeFileSync(process.env.GRAPE_SCREENSHOT, await browser.send('/screenshot'), 'base64');
  await browser.send('/refresh', {});
  const [opened, byWords, similar] = await browser.run(ask, 'instruments with six strings');
  assert.match(opened, /^Opened 15,017 /);
  assert.equal(byWords[0], 'guitar');
  assert.ok(similar.length === 8 && !similar.includes('guitar'));
}));
