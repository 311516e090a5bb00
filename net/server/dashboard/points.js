// The view of a collection's points: the search form, the results and the map.
import { addressOf, consoleAddress, visit } from "./address.js";
import { request } from "./api.js";
import { pointTable } from "./columns.js";
import { byId, link, reporting, showOptions } from "./dom.js";
import { idText, pointsText } from "./format.js";
import { highlight, showMap } from "./map.js";
import { showPoint } from "./point.js";
import { hintAtFields, runSearch } from "./search.js";

const HINTS = { words: "words in the payload", vector: "0.1, 0.2, 0.3", example: "the id of a point",
  id: "the id of a point", question: "When does the ship sail?" };

function showKind() {
  byId("query").placeholder = HINTS[byId("kind").value];
  byId("field").hidden = !["words", "question"].includes(byId("kind").value) || byId("field").length < 2;
}

// Runs before any request, so that a late reply cannot overwrite what the user is typing.
export function fillSearchForm({ kind, query = "", filter = "" }) {
  byId("kind").value = Object.hasOwn(HINTS, kind) ? kind : "words";
  byId("query").value = query;
  byId("filter").value = filter;
  byId("kind").onchange = showKind;
  showKind();
}

const readForm = () => ({ kind: byId("kind").value, query: byId("query").value.trim(),
  filter: byId("filter").value.trim(), field: byId("field").value, using: byId("using").value });

function showChoices(collection, { kind, query, field, using }) {
  const [withModel] = collection.models.keys();
  byId("question").hidden = withModel === undefined;
  if (withModel !== undefined && !kind && !query && byId("kind").value === "words") {
    byId("kind").value = "question";
    using ??= withModel;
    const known = collection.info.config.metadata?.text_field;
    field ??= collection.textIndexes.find((path) => path === known || path === `"${known}"`);
  }
  const vectors = [...collection.dense.keys(), ...collection.sparse.keys()];
  showOptions(byId("using"), vectors.map((name) => [name, name || "unnamed"]), using);
  showOptions(byId("field"), collection.textIndexes.map((name) => [name, `in ${name}`]), field);
  byId("using").hidden = vectors.length < 2;
  showKind();
}

function showHint(collection, scanned) {
  byId("hint").hidden = !scanned;
  if (!scanned) return;
  const body = { field_name: scanned[0] ?? "text", field_schema: "text" };
  byId("hint").replaceChildren(
    `Without a text index, results are not ranked. Fields searched: ${scanned.join(", ") || "none"}. `,
    link(consoleAddress("PUT", `${collection.path}/index`, body), "Create a text index"));
}

function showResults(collection, search, results, actions) {
  const pageAt = (offset) => addressOf(collection.name, "points", { ...search, offset });
  const nothing = search.offset ? "No more points" : "No points found";
  byId("caption").textContent = results.points.length ? results.caption : nothing;
  byId("request").href = consoleAddress("POST", results.path, results.body);
  showHint(collection, results.scanned);
  byId("points").replaceChildren(pointTable(results.points, actions));
  Object.assign(byId("first"), { hidden: !search.offset, href: pageAt("") });
  Object.assign(byId("next"), { hidden: results.next === null, href: pageAt(results.next) });
  byId("found").hidden = false;
}

// A count can read all payloads, so it follows the results. They stay if it fails, as it can in strict mode.
async function showCount(collection, { caption, body, points }, signal) {
  if (!body.filter || body.query || !points.length) return;
  const total = await request("POST", `${collection.path}/points/count`, { body: { filter: body.filter }, signal })
    .then(({ count }) => pointsText(count), (error) => `not counted: ${error.message}`);
  if (!signal.aborted) byId("caption").textContent = `${caption} (${total})`;
}

async function showUnknownField(collection, search, { points, scanned }, signal) {
  if (points.length || scanned || search.offset) return;
  const hint = await hintAtFields(collection, search, signal).catch(() => "");
  if (!signal.aborted) Object.assign(byId("hint"), { textContent: hint, hidden: !hint });
}

export function clearPoints() {
  byId("found").hidden = byId("figure").hidden = true;
}

export async function showPoints({ collection, parameters, signal }) {
  showChoices(collection, parameters);
  const { query = "", filter = "", kind, offset } = parameters;
  const search = { kind, query, filter, field: byId("field").value, using: byId("using").value, offset };
  const submit = (changes) => visit(addressOf(collection.name, "points", { ...readForm(), ...changes }));
  const similar = byId("using").length ? (id) => submit({ kind: "example", query: idText(id) }) : null;
  byId("search").onsubmit = byId("using").onchange = byId("field").onchange = reporting(submit);
  let results;
  try {
    results = await runSearch(collection, search, signal);
  } catch (error) {
    if (!signal.aborted) clearPoints();
    throw error;
  }
  const open = (id) => showPoint(collection, id, similar, signal);
  showResults(collection, search, results, { open, similar, hover: highlight });
  const marked = query || filter ? results.points.map((point) => point.id) : [];
  const map = showMap({ collection, using: search.using, marked, similar, signal });
  await Promise.all([showCount(collection, results, signal), showUnknownField(collection, search, results, signal), map]);
}
