/** Runs Qdrant's official client on a database, without a server. */
import type { Database } from './database.js';

/** A name that no server can have: RFC 2606 reserves it. */
const HOST = '.grapedb.invalid';
const databases = new Map<string, Database>();
const urls = new WeakMap<Database, string>();

/**
 * Returns a URL for `QdrantClient` of the package @qdrant/js-client-rest:
 *
 *     const client = new QdrantClient({ url: qdrantUrl(db), checkCompatibility: false });
 *
 * The client sends its requests with the global function `fetch`. The first call of this function wraps it:
 * requests to such a URL are answered by the database, within the process. The database stays open until
 * `close()`. docs/rest.md lists what the client can do.
 */
export function qdrantUrl(database: Database): string {
  let url = urls.get(database);
  if (url === undefined) {
    if (databases.size === 0) wrapFetch();
    const host = `db${databases.size + 1}${HOST}`;
    databases.set(host, database);
    url = `http://${host}`;
    urls.set(database, url);
  }
  return url;
}

function wrapFetch(): void {
  const { fetch } = globalThis;
  globalThis.fetch = async (input, init) => {
    const url = new URL(input instanceof Request ? input.url : input);
    const database = databases.get(url.hostname);
    if (database === undefined) return fetch(input, init);
    const request = new Request(input, init);
    const [status, body] = await database.rest(request.method, url.pathname + url.search,
                                               await request.text(), request.signal);
    const type = /^\s*[[{]/.test(body) ? 'application/json' : 'text/plain';
    return new Response(body, { status, headers: { 'Content-Type': type } });
  };
}
