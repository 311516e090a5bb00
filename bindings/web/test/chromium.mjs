// Serves the repository as static files on this computer, and drives Chromium through WebDriver.
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { createServer } from 'node:http';
import { tmpdir } from 'node:os';
import { extname, join } from 'node:path';
import { createInterface } from 'node:readline';
import { fileURLToPath } from 'node:url';

const ROOT = fileURLToPath(new URL('../../..', import.meta.url));
const TYPES = { '.html': 'text/html', '.js': 'text/javascript', '.mjs': 'text/javascript', '.wasm': 'application/wasm' };
const FLAGS = ['--headless', '--disable-gpu', '--disable-quic', '--no-first-run', '--disable-background-networking',
               '--disable-component-update', '--disable-sync', ...(process.getuid?.() === 0 ? ['--no-sandbox'] : [])];
export const PACKAGE = '/bindings/web/dist/web/src/index.js';

/** The path / is an empty page, and /build/ has the files of `buildFolder`. */
async function serve(buildFolder) {
  const server = createServer((request, response) => {
    const { pathname } = new URL(request.url, 'http://localhost');
    const path = pathname.startsWith('/build/') ? join(buildFolder, pathname.slice(7)) : join(ROOT, pathname);
    try {
      const body = pathname === '/' ? '' : readFileSync(path);
      response.writeHead(200, { 'Content-Type': TYPES[extname(pathname) || '.html'] ?? 'text/plain' }).end(body);
    } catch {
      response.writeHead(404).end();
    }
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return server;
}

export class Chromium {
  #server;
  #profile = mkdtempSync(join(tmpdir(), 'grape-chromium-'));
  #driver;
  #url;

  /** Runs `work` with a browser that has a new profile. */
  static async use(work, buildFolder = join(ROOT, 'build')) {
    const self = new Chromium();
    self.#server = await serve(buildFolder);
    try {
      await self.start();
      return await work(self);
    } finally {
      await self.kill();
      self.#server.close();
      rmSync(self.#profile, { recursive: true, maxRetries: 10 });
    }
  }

  get origin() {
    return `http://127.0.0.1:${this.#server.address().port}`;
  }

  async start() {
    // In a process group of its own, which the processes of the browser join.
    const env = { ...process.env, TMPDIR: this.#profile };
    this.#driver = spawn('chromedriver', ['--port=0'], { detached: true, env, stdio: ['ignore', 'pipe', 'ignore'] });
    for await (const line of createInterface(this.#driver.stdout)) {
      const port = /successfully on port (\d+)/.exec(line)?.[1];
      this.#url = `http://127.0.0.1:${port}/session`;
      if (port !== undefined) break;
    }
    const options = { args: [...FLAGS, `--user-data-dir=${this.#profile}/profile`] };
    const alwaysMatch = { 'goog:chromeOptions': options, timeouts: { script: 280_000 } };
    this.#url += `/${(await this.send('', { capabilities: { alwaysMatch } })).sessionId}`;
    await this.visit('/');
  }

  /** Gives the browser no chance to write anything. */
  async kill() {
    const driver = this.#driver;
    this.#driver = undefined;
    if (driver?.pid === undefined) return;
    process.kill(-driver.pid, 'SIGKILL');
    await once(driver, 'exit');
  }

  async send(path, body, method = body === undefined ? 'GET' : 'POST') {
    const response = await fetch(this.#url + path, { method, body: JSON.stringify(body) });
    const { value } = await response.json();
    assert.equal(response.status, 200, value?.message);
    return value;
  }

  visit(path) {
    return this.send('/url', { url: this.origin + path });
  }

  /** Returns the handle of the tab before. */
  async openTab() {
    const before = await this.send('/window');
    await this.showTab((await this.send('/window/new', { type: 'tab' })).handle);
    await this.visit('/');
    return before;
  }

  showTab(handle) {
    return this.send('/window', { handle });
  }

  async closeTab() {
    await this.showTab((await this.send('/window', undefined, 'DELETE'))[0]);
  }

  /** Calls a function in the page, with the package and with `args`. It must not use other variables. */
  run(work, ...args) {
    const script = `return import('${PACKAGE}').then((grape) => (${work})(grape, ...arguments))
      .catch((error) => { throw new Error(error.code + ' ' + error.stack); })`;
    return this.send('/execute/sync', { script, args });
  }
}
