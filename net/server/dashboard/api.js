// Sends requests to the REST API, with the key that is stored for this tab.
import { parse, stringify } from "./json.js";

// A node answers reads with this header even if its cluster has no majority.
export const EVENTUAL = { "x-grape-consistency": "eventual" };

export const storedKey = () => sessionStorage.getItem("key") ?? "";
export const storeKey = (key) => sessionStorage.setItem("key", key);
export const isRefusal = (status) => status === 401 || status === 403;

// Browsers resolve these segments of a path, even if they are percent-encoded.
export const isDotSegment = (segment) => segment === "." || segment === "..";

// `body` is a string or FormData. Returns the response, whatever its status.
export async function send(method, path, { body, signal, headers } = {}) {
  const all = new Headers({ "api-key": storedKey(), ...headers });
  if (typeof body === "string") all.set("content-type", "application/json");
  const prepared = new Request(path, { method, headers: all, body, signal, cache: "no-store" });
  try {
    return await fetch(prepared);
  } catch (error) {
    signal?.throwIfAborted();
    throw new Error(`no response from the server: ${error.message}`, { cause: error });
  }
}

// Returns an error with the server's message and the HTTP status.
function errorOf(response, text) {
  const isJson = response.headers.get("content-type")?.includes("json");
  const message = (isJson && parse(text).status?.error) || text || `status ${response.status}`;
  return Object.assign(new Error(message), { status: response.status });
}

// Returns the `result` of the reply. A critical health report has one despite its status 503.
export async function request(method, path, { body, signal, headers } = {}) {
  const encoded = body instanceof FormData ? body : stringify(body);
  const response = await send(method, path, { body: encoded, signal, headers });
  const text = await response.text();
  signal?.throwIfAborted();
  if (response.ok || text.startsWith('{"result":')) return parse(text).result;
  throw errorOf(response, text);
}

export async function requestFile(path) {
  const response = await send("GET", path);
  if (!response.ok) throw errorOf(response, await response.text());
  return response.blob();
}
