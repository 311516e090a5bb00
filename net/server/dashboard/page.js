// The dashboard. It only reads, through the REST API. Data is always inserted as text, never as HTML.
import { project } from "./map.js";

const PAGE_POINTS = 20, MAP_POINTS = 400, PAYLOAD_CHARACTERS = 600, METRICS_INTERVAL_MS = 2000;
const HINTS = { words: "words in the payload", vector: "0.1, 0.2, 0.3", example: "the id of a point" };

const byId = (id) => document.getElementById(id);
let shown = null;  // the selected collection: its path, description, text fields and next page
let lastTotals = null;

function element(tag, properties, ...children) {
  const node = Object.assign(document.createElement(tag), properties);
  node.append(...children);
  return node;
}

function showFacts(list, facts) {
  list.replaceChildren(...Object.entries(facts).map(
    ([name, value]) => element("div", {}, element("dt", {}, name), element("dd", {}, value))));
}

// Returns an event handler that shows the errors of `action`.
const reporting = (action) => async (event) => {
  event?.preventDefault();
  byId("error").hidden = true;
  try {
    await action();
  } catch (error) {
    Object.assign(byId("error"), { hidden: false, textContent: error.message });
  }
};

// Ids can be larger than the numbers of JavaScript.
const parse = (text) => JSON.parse(text, (key, value, context) =>
  Number.isInteger(value) && !Number.isSafeInteger(value) && context ? JSON.rawJSON(context.source) : value);
const idText = (id) => id.rawJSON ?? String(id);

function send(path, body) {
  const headers = { "api-key": sessionStorage.getItem("key") ?? "", "content-type": "application/json" };
  return fetch(path, { method: body ? "POST" : "GET", headers, body: JSON.stringify(body) });
}

async function request(path, body) {
  const response = await send(path, body);
  const text = await response.text();
  if (response.ok) return parse(text).result;
  if (response.status === 401 || response.status === 403) byId("login").hidden = false;
  throw new Error(text.startsWith("{") ? parse(text).status.error : text || `status ${response.status}`);
}

const bytesText = (bytes) => `${(bytes / 2 ** 20).toFixed(1)} MiB`;

async function showMetrics() {
  const response = await send("/metrics");
  if (!response.ok) return;
  const lines = (await response.text()).split("\n").filter((line) => !line.includes('endpoint="/metrics"'));
  const sum = (name) => lines.filter((line) => name.test(line))
    .reduce((total, line) => total + Number(line.split(" ").at(-1)), 0);
  const totals = { time: performance.now() / 1000, requests: sum(/^\w+_responses_total/),
    seconds: sum(/^\w+_duration_seconds_sum/) };
  const growth = (name) => totals[name] - (lastTotals ?? totals)[name];
  showFacts(byId("metrics"), {
    "Requests per second": (growth("requests") / growth("time") || 0).toFixed(1),
    "Mean time": growth("requests") ? `${(1000 * growth("seconds") / growth("requests")).toFixed(2)} ms` : "–",
    Points: sum(/^grape_points /).toLocaleString("en"),
    Memory: bytesText(sum(/^process_resident_memory_bytes/)),
    Connections: sum(/^grape_connections/),
  });
  lastTotals = totals;
}

function showPoints(caption, points, next = null) {
  shown.next = next;
  byId("next").hidden = next === null;
  byId("caption").textContent = points.length ? caption : "No points found";
  byId("points").replaceChildren(...points.map((point) => element("tr", {},
    element("td", {}, idText(point.id)),
    element("td", {}, point.score?.toPrecision?.(4) ?? ""),
    element("td", {}, JSON.stringify(point.payload, null, 1).slice(0, PAYLOAD_CHARACTERS)),
    element("td", {}, element("button", { onclick: reporting(() => showSimilar(point.id)) }, "Similar")))));
}

async function showPage(offset, filter) {
  const page = await request(`${shown.path}/points/scroll`, { limit: PAGE_POINTS, offset, filter });
  for (const [key, value] of page.points.flatMap((point) => Object.entries(point.payload))) {
    if ([value].flat().some((each) => typeof each === "string")) shown.textFields.add(key);
  }
  shown.filter = filter;
  showPoints(filter ? "Points that contain the words" : "Points by id", page.points, page.next_page_offset);
}

async function showQuery(caption, query, using) {
  const body = { query, using, limit: PAGE_POINTS, with_payload: true };
  showPoints(caption, (await request(`${shown.path}/points/query`, body)).points);
}

const showSimilar = (id) => showQuery(`Similar to ${idText(id)}`, { nearest: id }, byId("using").value);

// Ranks by a text index if there is one that can. Otherwise filters by all fields with text.
function showWords(text) {
  const [ranked] = Object.entries(shown.info.payload_schema).find(([, index]) => index.params?.scoring) ?? [];
  if (ranked) return showQuery(`Best matches in ${ranked}`, { text }, ranked);
  if (!shown.textFields.size) return showPoints("", []);
  const should = [...shown.textFields].map((key) => ({ key: `"${key}"`, match: { text } }));
  return showPage(null, { should });
}

function search() {
  const text = byId("query").value.trim(), kind = byId("kind").value;
  if (!text) return showPage();
  if (kind === "words") return showWords(text);
  if (kind === "example") return showSimilar(/^\d+$/.test(text) ? parse(text) : text);
  return showQuery("Nearest points", text.split(/[\s,[\]]+/).filter(Boolean).map(Number), byId("using").value);
}

async function showMap() {
  const using = byId("using").value;
  byId("figure").hidden = true;
  if (!shown.dense[using] || shown.dense[using].multivector_config) return;
  const { points } = await request(`${shown.path}/points/query`, { query: { sample: "random" },
    filter: { must: { has_vector: using } }, limit: MAP_POINTS, with_vector: [using] });
  if (points.length < 2) return;
  const places = project(points.map(({ vector }) => Array.isArray(vector) ? vector : vector[using]));
  const svg = (tag) => document.createElementNS(byId("map").namespaceURI, tag);
  byId("map").replaceChildren(...places.map(([x, y], i) => {
    const circle = Object.assign(svg("circle"), { onclick: reporting(() => showSimilar(points[i].id)) });
    for (const [name, value] of [["cx", 100 * x], ["cy", 100 * y], ["r", 2]]) circle.setAttribute(name, value);
    circle.append(Object.assign(svg("title"), { textContent: idText(points[i].id) }));
    return circle;
  }));
  byId("figure").hidden = false;
}

async function showCollection(name) {
  const path = `/collections/${encodeURIComponent(name)}`;
  const info = await request(path);
  const { vectors, sparse_vectors: sparse = {} } = info.config.params;
  const dense = typeof vectors.size === "number" ? { "": vectors } : vectors;
  shown = { path, info, dense, textFields: new Set() };
  byId("name").textContent = name;
  showFacts(byId("facts"), {
    Status: info.status,
    Points: info.points_count.toLocaleString("en"),
    "Indexed vectors": info.indexed_vectors_count.toLocaleString("en"),
    Files: bytesText(info.grape.file_bytes),
    Vectors: [...Object.entries(dense).map(([key, each]) => `${key} ${each.size} ${each.distance}`),
      ...Object.keys(sparse).map((key) => `${key} sparse`)].join(", ") || "none",
    "Payload indexes": Object.keys(info.payload_schema).join(", ") || "none",
  });
  const names = Object.keys({ ...dense, ...sparse });
  byId("using").replaceChildren(...names.map((value) => element("option", { value }, value || "unnamed")));
  byId("using").hidden = names.length < 2;
  byId("collection").hidden = false;
  await Promise.all([showPage(), showMap()]);
}

async function showCollections() {
  const names = (await request("/collections")).collections.map((each) => each.name);
  const chosen = decodeURIComponent(location.hash.slice(1)) || names[0];
  byId("login").hidden = true;
  byId("collections").replaceChildren(...names.map((name) => element("li", {},
    element("a", { href: `#${encodeURIComponent(name)}`, ariaCurrent: name === chosen ? "page" : null }, name))));
  if (!names.length) return byId("collections").append(element("li", {}, "None yet"));
  await showCollection(chosen);
}

byId("login").onsubmit = reporting(() => {
  sessionStorage.setItem("key", byId("key").value.trim());
  return showCollections();
});
byId("search").onsubmit = reporting(search);
byId("kind").onchange = () => { byId("query").placeholder = HINTS[byId("kind").value]; };
byId("using").onchange = reporting(showMap);
byId("next").onclick = reporting(() => showPage(shown.next, shown.filter));
window.onhashchange = reporting(showCollections);

byId("kind").onchange();
await reporting(showCollections)();
const updateMetrics = () => {
  if (byId("login").hidden && !document.hidden) showMetrics().catch(() => byId("metrics").replaceChildren());
};
updateMetrics();
setInterval(updateMetrics, METRICS_INTERVAL_MS);
