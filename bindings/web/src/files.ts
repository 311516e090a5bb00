/**
 * The files of the library: the functions that core/base/system/files_web.cc imports and describes.
 *
 * The root directory, which is also the working directory, contains the mounted volumes and cannot be changed.
 */
import { Errno, errnoOf, FileError } from './errors.js';
import { bytesAt, textAt } from './heap.js';
import type { Heap } from './heap.js';
import type { Slot } from './storage.js';
import type { Entry, Volume } from './volume.js';
import type { Volumes } from './volumes.js';

enum LockKind { NONE, SHARED, EXCLUSIVE }
enum Removal { FILE, DIRECTORY, TREE }
const NO_END = 2n ** 64n;

interface Opened {
  volume: Volume;
  entry: Entry;
  locks: { kind: LockKind; begin: bigint; end: bigint }[];
}

class Files {
  readonly #volumes: Volumes;
  readonly #heap: () => Heap;
  readonly #handles = new Map<number, Opened>();

  constructor(volumes: Volumes, heap: () => Heap) {
    this.#volumes = volumes;
    this.#heap = heap;
  }

  #opened(handle: number): Opened {
    const opened = this.#handles.get(handle);
    if (opened === undefined) throw new FileError(Errno.BADF);
    return opened;
  }

  #content(handle: number): Slot {
    const { volume, entry } = this.#opened(handle);
    return volume.content(entry);
  }

  /** Returns the names from the root to the file. */
  #names(directory: number, address: number): string[] {
    let path = textAt(this.#heap(), address);
    if (directory >= 0 && !path.startsWith('/')) {
      const { volume, entry } = this.#opened(directory);
      path = `${volume.name}/${entry.path}/${path}`;
    }
    const names: string[] = [];
    for (const name of path.split('/')) {
      if (name === '..') names.pop();
      else if (name !== '' && name !== '.') names.push(name);
    }
    return names;
  }

  #resolve(directory: number, address: number): [Volume, string] {
    const [name = '', ...below] = this.#names(directory, address);
    const volume = this.#volumes.find(name);
    if (volume === undefined) throw new FileError(Errno.NOENT);
    return [volume, below.join('/')];
  }

  #give(address: number, numbers: number[]): void {
    new Float64Array(this.#heap().HEAPU8.buffer, address, numbers.length).set(numbers);
  }

  open(directory: number, address: number, creates: number): number {
    const [volume, path] = this.#resolve(directory, address);
    const entry = creates ? volume.create(path, false) : volume.find(path);
    let handle = 0;
    while (this.#handles.has(handle)) handle++;
    this.#handles.set(handle, { volume, entry, locks: [] });
    entry.uses++;
    return handle;
  }

  close(handle: number): void {
    const { volume, entry } = this.#opened(handle);
    this.#handles.delete(handle);
    entry.uses--;
    volume.collect(entry);
  }

  describe(directory: number, address: number, out: number): void {
    const give = (volume: Volume, entry: Entry) =>
      this.#give(out, entry.slot === null ? [1, 0, entry.number] : [0, volume.content(entry).getSize(), entry.number]);
    if (address === 0) return give(this.#opened(directory).volume, this.#opened(directory).entry);
    if (this.#names(directory, address).length === 0) return this.#give(out, [1, 0, 0]);
    const [volume, path] = this.#resolve(directory, address);
    give(volume, volume.find(path));
  }

  read(handle: number, at: number, address: number, size: number): number {
    return this.#content(handle).read(bytesAt(this.#heap(), address, size), { at });
  }

  write(handle: number, at: number, address: number, size: number): number {
    const count = this.#content(handle).write(bytesAt(this.#heap(), address, size), { at });
    // Instead of throwing, a browser may return 0 or the number of an error.
    if (count > size || (count === 0 && size > 0)) throw new FileError(Errno.NOSPC);
    return count;
  }

  truncate(handle: number, size: number): void {
    this.#content(handle).truncate(size);
  }

  sync(handle: number): void {
    this.#content(handle).flush();
  }

  make_directory(directory: number, address: number): void {
    const [volume, path] = this.#resolve(directory, address);
    volume.create(path, true);
  }

  list(directory: number, address: number, out: number, size: number): number {
    const [volume, path] = this.#resolve(directory, address);
    const names = new TextEncoder().encode(volume.list(path).map((name) => `${name}\0`).join(''));
    if (names.length <= size) this.#heap().HEAPU8.set(names, out);
    return names.length;
  }

  remove(directory: number, address: number, kind: Removal): void {
    const [volume, path] = this.#resolve(directory, address);
    if (kind === Removal.FILE && volume.find(path).slot === null) throw new FileError(Errno.ISDIR);
    if (kind === Removal.DIRECTORY && volume.list(path).length > 0) throw new FileError(Errno.NOTEMPTY);
    volume.remove(path);
  }

  rename(directory: number, address: number, newDirectory: number, newAddress: number, replaces: number): void {
    const [volume, from] = this.#resolve(directory, address);
    const [other, to] = this.#resolve(newDirectory, newAddress);
    if (volume !== other) throw new FileError(Errno.XDEV);
    volume.rename(from, to, replaces !== 0);
  }

  space(_directory: number, _address: number, out: number): void {
    this.#give(out, this.#volumes.storage.space());
  }

  /** Other tabs cannot mount the volume, so only handles of this module can conflict. */
  lock(handle: number, kind: LockKind, begin: bigint, length: bigint): void {
    const own = this.#opened(handle);
    const end = length === 0n ? NO_END : begin + length;
    if (kind === LockKind.NONE) {
      own.locks = own.locks.filter((lock) => lock.begin !== begin || lock.end !== end);
      return;
    }
    const conflicts = [...this.#handles.values()].some((other) => other !== own && other.entry === own.entry
      && other.locks.some((lock) => lock.begin < end && begin < lock.end
        && (kind === LockKind.EXCLUSIVE || lock.kind === LockKind.EXCLUSIVE)));
    if (conflicts) throw new FileError(Errno.AGAIN);
    own.locks.push({ kind, begin, end });
  }
}

type Import = (...values: unknown[]) => number | undefined;

/** Returns the functions by name. They return errors, because an exception would leave the library halfway. */
export function fileImports(volumes: Volumes, heap: () => Heap): Record<string, Import> {
  const files = new Files(volumes, heap) as unknown as Record<string, Import>;
  const names = Object.getOwnPropertyNames(Files.prototype).filter((name) => name !== 'constructor');
  return Object.fromEntries(names.map((name) => [name, (...values) => {
    try {
      return files[name]!(...values) ?? 0;
    } catch (error) {
      return -errnoOf(error);
    }
  }]));
}
