// Runs the conformance cases with the methods of the package, through the runner for Node.js.
//
// usage: node methods.mjs CASES.json...
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';

import * as common from '../dist/node/src/index.js';
import * as json from '../dist/node/src/json.js';
import { configure } from '../dist/web/src/index.js';

configure({ storage: 'memory' });
const nameOf = (path) => path.replaceAll('/', '_');
const { backup } = common.Database.prototype;
common.Database.prototype.backup = function (path, options) {
  return backup.call(this, nameOf(path), options);
};
delete common.Database.prototype.restore; // Browsers cannot restore.
globalThis.forRunner = { json, api: { ...common, open: (path, options) => common.open(nameOf(path), options) } };

// The runner loads its package with require().
const folder = mkdtempSync(join(tmpdir(), 'grape-'));
mkdirSync(join(folder, 'dist'));
writeFileSync(join(folder, 'index.js'), 'module.exports = forRunner.api;');
writeFileSync(join(folder, 'dist/json.js'), 'module.exports = forRunner.json;');

const applies = ({ needs, name }) => needs !== 'sharing' && name !== 'Missing parent directories are created'
  && !name.startsWith('restore ');
const files = process.argv.slice(2).map((path) => {
  const text = readFileSync(path, 'utf8');
  const { cases, ...others } = json.parse(text);
  const copy = join(folder, basename(path));
  writeFileSync(copy, cases.every(applies) ? text : json.stringify({ ...others, cases: cases.filter(applies) }));
  return copy;
});
process.argv.splice(2, Infinity, folder, ...files);
try {
  await import('../../../tests/conformance/runner.mjs');
} finally {
  rmSync(folder, { recursive: true });
}
