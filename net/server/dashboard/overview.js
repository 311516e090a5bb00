// The view of all collections, with the index and the recall of each.
import { addressOf } from "./address.js";
import { indexOf, loadCollection, statusBadge, vectorsText } from "./collection.js";
import { byId, element, link, numeric, table } from "./dom.js";
import { bytesText, countText } from "./format.js";
import { healthTable } from "./health.js";

// Each collection costs a request.
const PAGE_COLLECTIONS = 50;
const COLUMNS = ["Collection", "Status", numeric("Points"), numeric("Files"), { title: "Vectors", className: "text" },
  "Index", numeric("Recall"), { title: "Payload indexes", className: "text" }];

function cellsOf(collection) {
  const { info, dense } = collection, names = [...dense.keys()];
  const lines = (text) =>
    element("div", {}, ...names.map((name) => element("div", {}, text(name, indexOf(collection, name)))));
  return [statusBadge(collection), countText(info.points_count), bytesText(info.grape.file_bytes),
    vectorsText(collection),
    lines((name, index) => names.length > 1 ? `${name || "unnamed"}: ${index.method}` : index.method),
    lines((name, index) => index.recall), Object.keys(info.payload_schema).join(", ")];
}

async function rowOf(name, signal) {
  const cells = await loadCollection(name, signal)
    .then(cellsOf, (error) => [element("span", { className: "failure" }, error.message)]);
  return [link(addressOf(name, "points"), name), ...cells];
}

export async function showOverview({ names, parameters, signal }) {
  const all = await names, first = Math.max(0, Number(parameters.offset) || 0);
  const shown = all.slice(first, first + PAGE_COLLECTIONS);
  const [health, ...rows] = await Promise.all([healthTable(signal), ...shown.map((name) => rowOf(name, signal))]);
  signal.throwIfAborted();
  byId("overview").replaceChildren(table(COLUMNS, rows, "No collections yet. The console can create one."));
  for (const failure of byId("overview").querySelectorAll(".failure")) failure.parentNode.colSpan = COLUMNS.length - 1;
  const pageLink = (text, offset, hidden) =>
    element("a", { className: "button", hidden, href: addressOf("", "overview", { offset }) }, text);
  byId("overview-pages").hidden = shown.length === all.length;
  byId("overview-pages").replaceChildren(
    `${countText(first + 1)} to ${countText(first + shown.length)} of ${countText(all.length)} collections`,
    pageLink("First page", 0, first === 0),
    pageLink("Next page", first + shown.length, first + shown.length >= all.length));
  byId("health").replaceChildren(health);
}
