/** The loader that Emscripten writes. ../meson.build lists the exports. */
import type { Heap } from './heap.js';

export type Library = Heap & Record<`_${string}`, (...values: number[]) => number>;

export default function load(settings: { imports: object; wasmBinary?: Uint8Array }): Promise<Library>;
