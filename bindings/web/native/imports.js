// A library for Emscripten's linker. It passes each function that the module imports to the object `imports`,
// which the program provides: see src/files.ts and src/engine.ts.
/* global addToLibrary */
const FILES = ['open', 'close', 'describe', 'read', 'write', 'truncate', 'sync', 'make_directory', 'list', 'remove',
               'rename', 'space', 'lock'];
const RESULTS = ['fail', 'reply', 'log', 'progress', 'embed'];

for (const name of [...FILES, ...RESULTS]) {
  addToLibrary({ [`grape_web_${name}`]: `(...values) => Module['imports'].${name}(...values)` });
}
