// Tests that a volume survives a power loss or a failure at any write.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { Errno } from '../dist/web/src/errors.js';
import { MemorySlot, MemoryStorage } from '../dist/web/src/memory.js';
import { readAll, writeAll } from '../dist/web/src/table.js';
import { Volume } from '../dist/web/src/volume.js';
import { Volumes } from '../dist/web/src/volumes.js';

const bytesOf = (text) => new TextEncoder().encode(text);

/** A folder that knows what was flushed. `fails` says for each write whether it stops halfway. */
class Disk {
  slots = new Map();
  flushed = new Map();
  fails = () => false;

  names = async () => [...this.slots.keys()];
  release = async () => {};

  async open(name) {
    const slot = this.slots.get(name) ?? new MemorySlot();
    this.slots.set(name, slot);
    slot.flush = () => this.flushed.set(name, readAll(slot));
    slot.write = (bytes, options) => {
      const fails = this.fails();
      const count = MemorySlot.prototype.write.call(slot, fails ? bytes.subarray(0, 12) : bytes, options);
      if (!fails) return count;
      slot.flush();
      throw new DOMException('', 'QuotaExceededError');
    };
    return slot;
  }

  async losePower() {
    this.fails = () => false;
    for (const [name, slot] of this.slots) {
      slot.truncate(0);
      slot.write(this.flushed.get(name) ?? new Uint8Array(), { at: 0 });
    }
    return Volume.open('db', this);
  }
}

function textsOf(volume) {
  return Object.fromEntries([...volume.files()].map(([path, bytes]) => [path, new TextDecoder().decode(bytes)]));
}

/** Changes, each with the files after it. */
const CHANGES = [
  [(volume) => volume.create('d/b', false), { a: 'old', 'd/b': '' }],
  [(volume) => volume.rename('a', 'd/b', true), { 'd/b': 'old' }],
  [(volume) => volume.rename('d', 'e', false), { 'e/b': 'old' }],
  [(volume) => volume.remove('e'), {}],
  [(volume) => volume.create('c', false), { c: '' }],
];

async function prepared() {
  const disk = new Disk();
  const volume = await Volume.open('db', disk);
  await volume.refill();
  volume.create('d', true);
  writeAll(volume.content(volume.create('a', false)), bytesOf('old'));
  return [disk, volume];
}

test('whichever two writes fail, a power loss leaves exactly the changes that succeeded', async () => {
  const writes = 2 * CHANGES.length + 2;
  for (let failing = 0; failing < writes * writes; failing++) {
    for (let count = 1; count <= CHANGES.length; count++) {
      const [disk, volume] = await prepared();
      let write = -1;
      disk.fails = () => [failing % writes, Math.floor(failing / writes)].includes(++write);
      let expected = { a: 'old' };
      for (const [change, after] of CHANGES.slice(0, count)) {
        try {
          change(volume);
        } catch (error) {
          assert.equal(error.name, 'QuotaExceededError');
          break;
        }
        expected = after;
      }
      assert.deepEqual(textsOf(volume), expected);
      assert.deepEqual(textsOf(await disk.losePower()), expected, `writes ${failing}, changes ${count}`);
    }
  }
});

test('one damaged table loses nothing, and two are reported without touching the files', async () => {
  for (const names of [['names-1'], ['names-2'], ['names-1', 'names-2']]) {
    const [disk] = await prepared();
    for (const name of names) disk.flushed.get(name)[20] ^= 1;
    if (names.length === 1) assert.deepEqual(textsOf(await disk.losePower()), { a: 'old' });
    else await assert.rejects(disk.losePower(), /both copies/);
    assert.ok([...disk.slots.values()].some((slot) => slot.getSize() === 3));
  }
});

test('an exhausted pool refuses new files, those of LevelDB last, and then grows', async () => {
  const [disk, volume] = await prepared();
  volume.create('store', true);
  const fillUp = (folder) => assert.throws(() => {
    for (let i = 0; ; i++) volume.create(`${folder}/${i}`, false);
  }, { errno: Errno.MFILE });
  fillUp('d');
  fillUp('store');
  assert.equal(volume.list('store').length, 16);
  assert.equal(await volume.refill(), true);
  volume.create('more', false);
  assert.deepEqual(textsOf(await disk.losePower()), textsOf(volume));
});

test('a removed file keeps its content while it is open', async () => {
  const [, volume] = await prepared();
  const entry = volume.find('a');
  entry.uses++;
  volume.remove('a');
  writeAll(volume.content(volume.create('a', false)), bytesOf('new'));
  assert.deepEqual(readAll(volume.content(entry)), bytesOf('old'));
  entry.uses--;
  volume.collect(entry);
  assert.equal(volume.content(entry).getSize(), 0);
});

test('the list has whole and damaged databases, but no interrupted imports', async () => {
  const storage = new MemoryStorage();
  const files = new Map([['GRAPE', bytesOf('x')]]);
  for (const name of ['whole', 'damaged']) await new Volumes(storage).import(name, files);
  const damaged = await storage.take('damaged');
  for (const table of ['names-1', 'names-2']) writeAll(await damaged.open(table), bytesOf('nonsense'));
  await storage.take('begun');
  (await new Volumes(storage).mount('half')).clear();
  assert.deepEqual(await new Volumes(storage).list(), ['damaged', 'whole']);
});
