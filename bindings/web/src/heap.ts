/** The memory of the module. */

const decoder = new TextDecoder('utf-8', { ignoreBOM: true });

/** Emscripten replaces this array when the memory grows, so views of it must not be kept. */
export interface Heap { readonly HEAPU8: Uint8Array<ArrayBuffer> }

export function bytesAt(heap: Heap, address: number, size: number): Uint8Array<ArrayBuffer> {
  return heap.HEAPU8.subarray(address, address + size);
}

/** Without a size, the text ends with a zero byte. */
export function textAt(heap: Heap, address: number, size = heap.HEAPU8.indexOf(0, address) - address): string {
  return decoder.decode(bytesAt(heap, address, size));
}
