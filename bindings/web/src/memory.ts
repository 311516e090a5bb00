/** A storage in memory, which ends with the program. */
import type { Folder, Slot, Storage } from './storage.js';
import { readAll } from './table.js';

/** What the library is told about free space, which JavaScript does not know. */
const SPACE_BYTES = 2 ** 32;

export class MemorySlot implements Slot {
  /** Has only zeros after `#size`. */
  #bytes = new Uint8Array();
  #size = 0;

  read(into: Uint8Array, { at }: { at: number }): number {
    const part = this.#bytes.subarray(at, Math.min(at + into.length, this.#size));
    into.set(part);
    return part.length;
  }

  write(from: Uint8Array, { at }: { at: number }): number {
    if (at + from.length > this.#size) this.truncate(at + from.length);
    this.#bytes.set(from, at);
    return from.length;
  }

  truncate(size: number): void {
    if (size < this.#size || size > this.#bytes.length) {
      const bytes = new Uint8Array(size < this.#size ? size : Math.max(size, 1.5 * this.#size));
      bytes.set(this.#bytes.subarray(0, Math.min(size, this.#size)));
      this.#bytes = bytes;
    }
    this.#size = size;
  }

  getSize(): number {
    return this.#size;
  }

  flush(): void {}

  close(): void {}
}

export class MemoryStorage implements Storage {
  readonly #folders = new Map<string, Map<string, Slot>>();

  async take(name: string): Promise<Folder> {
    const files = this.#folders.get(name) ?? new Map<string, Slot>();
    this.#folders.set(name, files);
    return {
      names: async () => [...files.keys()],
      open: async (file) => files.get(file) ?? files.set(file, new MemorySlot()).get(file)!,
      release: async (deletes) => void (deletes && this.#folders.delete(name)),
    };
  }

  async names(): Promise<string[]> {
    return [...this.#folders.keys()];
  }

  async peek(name: string, file: string): Promise<Uint8Array> {
    return readAll(this.#folders.get(name)?.get(file) ?? new MemorySlot());
  }

  space(): [number, number] {
    return [SPACE_BYTES, SPACE_BYTES];
  }
}
