/**
 * A small text that survives a crash during its replacement, and damage to one of its two copies.
 *
 * A copy is the length of the text and its FNV-1a hash, with 32 bits each, and then the text. A change writes and
 * flushes the first copy, and then the second. So the first intact copy is the valid one.
 */
import { Errno, FileError } from './errors.js';
import type { Slot } from './storage.js';

const HEADER_BYTES = 8;
/** The copies grow in such steps and never shrink, so that files can be removed when the quota is used up. */
const STEP_BYTES = 4096;

export function readAll(slot: Slot): Uint8Array<ArrayBuffer> {
  const bytes = new Uint8Array(slot.getSize());
  if (slot.read(bytes, { at: 0 }) !== bytes.length) throw new FileError(Errno.IO);
  return bytes;
}

export function writeAll(slot: Slot, bytes: Uint8Array): void {
  if (slot.write(bytes, { at: 0 }) !== bytes.length) throw new FileError(Errno.NOSPC);
  slot.flush();
}

function hash(bytes: Uint8Array): number {
  return bytes.reduce((sum, byte) => Math.imul(sum ^ byte, 0x01000193), 0x811c9dc5) >>> 0;
}

export function textOf(bytes: Uint8Array): string | undefined {
  if (bytes.length < HEADER_BYTES) return undefined;
  const header = new DataView(bytes.buffer);
  const text = bytes.subarray(HEADER_BYTES, HEADER_BYTES + header.getUint32(0, true));
  return hash(text) === header.getUint32(4, true) ? new TextDecoder().decode(text) : undefined;
}

function writeCopy(slot: Slot, text: string): void {
  const encoded = new TextEncoder().encode(text);
  const bytes = new Uint8Array(Math.ceil((HEADER_BYTES + encoded.length) / STEP_BYTES) * STEP_BYTES);
  const header = new DataView(bytes.buffer);
  header.setUint32(0, encoded.length, true);
  header.setUint32(4, hash(encoded), true);
  bytes.set(encoded, HEADER_BYTES);
  writeAll(slot, bytes);
}

export class Table {
  readonly #copies: readonly [Slot, Slot];
  #text: string | undefined;
  /** A copy that may differ from `#text`. The other one must not be touched before this one is repaired. */
  #stale: Slot | undefined;

  constructor(first: Slot, second: Slot) {
    this.#copies = [first, second];
    const [one, other] = this.#copies.map(readAll).map(textOf);
    this.#text = one ?? other;
    if (one !== other) this.#stale = one === undefined ? first : second;
  }

  /** Undefined if there is no intact copy. */
  get text(): string | undefined {
    return this.#text;
  }

  /** If this throws, `text` stays as it was. */
  replace(text: string): void {
    const [first, second] = this.#copies;
    if (this.#stale !== undefined && this.#text !== undefined) writeCopy(this.#stale, this.#text);
    this.#stale = first;
    writeCopy(first, text);
    this.#text = text;
    this.#stale = second;
    try {
      writeCopy(second, text);
      this.#stale = undefined;
    } catch {
      // The change has taken effect, and the next one repairs this copy.
    }
  }
}
