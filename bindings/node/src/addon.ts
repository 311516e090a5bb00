/** Loads the addon. The package for the web, in bindings/web, replaces this file and shares all others. */
import { AsyncLocalStorage } from 'node:async_hooks';

import type { Native } from './native.js';

// eslint-disable-next-line @typescript-eslint/no-require-imports -- an addon cannot be imported
export const native = require('./grapedb.node') as Native;
native.embedding = new AsyncLocalStorage<number>();

// process.exit() runs no cleanup hooks, and would cut off calls such as close().
process.on('exit', () => native.stop());
