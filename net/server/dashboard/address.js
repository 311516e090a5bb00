// The fragment of the URL holds the page and the search, so that links and the Back button work:
// #COLLECTION, #COLLECTION/VIEW or #/VIEW, each with optional ?PARAMETERS.
import { pretty } from "./json.js";

// `name` is "" for a page of the server. Empty parameters are left out.
export function addressOf(name, view, parameters = {}) {
  const query = String(new URLSearchParams(Object.entries(parameters).filter(([, value]) => value)));
  return `#${encodeURIComponent(name)}${view === "points" ? "" : `/${view}`}${query ? `?${query}` : ""}`;
}

export function currentAddress() {
  const [, name, view = "points", query] = /^#?([^/?]*)(?:\/([^?]*))?(.*)$/.exec(location.hash);
  return { name: decodeURIComponent(name), view, parameters: Object.fromEntries(new URLSearchParams(query)) };
}

// Unlike a link, this also reloads the current address.
export function visit(address) {
  if (new URL(address, location.href).href !== location.href) history.pushState(null, "", address);
  dispatchEvent(new HashChangeEvent("hashchange"));
}

export const requestText = (method, path, body) => `${method} ${path}${body ? `\n${pretty(body)}` : ""}`;

// The console shows this request, but sends it only when the user says so.
export const consoleAddress = (method, path, body) =>
  addressOf("", "console", { request: requestText(method, path, body) });
