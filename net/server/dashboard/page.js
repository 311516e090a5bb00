// The entry point of the dashboard: shows the view that the address names, the navigation and the sign-in form.
//
// A view is a function and the section of index.html with its name. It gets { collection, names, parameters, signal,
// showNames }, where `names` is a promise. The signal aborts when the address changes, so a late reply changes nothing.
import { addressOf, currentAddress } from "./address.js";
import { EVENTUAL, storeKey, storedKey } from "./api.js";
import { showCluster } from "./cluster.js";
import { loadCollection, loadNames, statusBadge, vectorsText } from "./collection.js";
import { showConsole } from "./console.js";
import { byId, element, reporting, showFacts } from "./dom.js";
import { bytesText, countText } from "./format.js";
import { showIndexes } from "./indexes.js";
import { forgetSample } from "./map.js";
import { watchMetrics } from "./metrics.js";
import { showOverview } from "./overview.js";
import { clearPoints, fillSearchForm, showPoints } from "./points.js";
import { showSnapshots } from "./snapshots.js";

const SERVER_VIEWS = new Map([["overview", showOverview], ["console", showConsole], ["snapshots", showSnapshots],
  ["cluster", showCluster]]);
const COLLECTION_VIEWS = new Map([["points", showPoints], ["indexes", showIndexes], ["snapshots", showSnapshots]]);

let controller = new AbortController();
let shownPage = null;  // the address without its parameters

const capitalise = (word) => word[0].toUpperCase() + word.slice(1);
const item = (href, text, isCurrent) =>
  element("li", {}, element("a", { href, ariaCurrent: isCurrent ? "page" : null }, text));

async function showNames(chosen, options) {
  const names = await loadNames(options), list = byId("collections");
  const content = JSON.stringify([names, chosen]);
  // Replacing a link would lose a click on it.
  if (list.dataset.content !== content) {
    list.dataset.content = content;
    list.replaceChildren(...names.map((name) => item(addressOf(name, "points"), name, name === chosen)));
  }
  return names;
}

function showHeading(name, view) {
  const title = name || capitalise(view);
  byId("name").textContent = title;
  document.title = `${title} – Grape`;
  for (const each of byId("pages").querySelectorAll("a")) {
    each.ariaCurrent = each.hash === addressOf(name, view) ? "page" : null;
  }
  byId("tabs").replaceChildren(
    ...[...COLLECTION_VIEWS.keys()].map((each) => item(addressOf(name, each), capitalise(each), each === view)));
}

function showCollection(collection) {
  const { info } = collection;
  showFacts(byId("facts"), {
    Status: statusBadge(collection),
    Points: countText(info.points_count),
    "Indexed vectors": countText(info.indexed_vectors_count),
    Files: bytesText(info.grape.file_bytes),
    Vectors: vectorsText(collection),
    "Payload indexes": Object.keys(info.payload_schema).join(", ") || "none",
  });
  byId("collection").hidden = false;
}

function leavePage() {
  for (const each of document.querySelectorAll("main > section, #collection")) each.hidden = true;
  byId("name").textContent = "";
  shownPage = null;
  clearPoints();
  forgetSample();
}

async function showView({ name, view, parameters }, signal) {
  const show = (name ? COLLECTION_VIEWS : SERVER_VIEWS).get(view);
  if (shownPage !== addressOf(name, view)) {
    leavePage();
    if (!show) throw new Error(`there is no page ${addressOf(name, view)}`);
    shownPage = addressOf(name, view);
    showHeading(name, view);
  }
  fillSearchForm(parameters);
  const names = showNames(name, { signal, headers: view === "cluster" ? EVENTUAL : {} });
  const showContent = async () => {
    const collection = name ? await loadCollection(name, signal) : null;
    if (collection) showCollection(collection);
    byId(`${view}-view`).hidden = false;
    await show({ collection, names, parameters, signal, showNames: () => showNames(name, { signal }) });
  };
  await Promise.all([names, showContent()]);
}

async function showAddress() {
  controller.abort();
  controller = new AbortController();
  const { signal } = controller, main = document.querySelector("main");
  main.ariaBusy = "true";
  byId("point").close();
  byId("login").hidden = true;
  byId("logout").hidden = !storedKey();
  try {
    if (location.hash.length <= 1) {
      leavePage();
      const [first] = await loadNames({ signal });
      history.replaceState(null, "", first ? addressOf(first, "points") : addressOf("", "overview"));
    }
    await showView(currentAddress(), signal);
  } finally {
    if (!signal.aborted) main.ariaBusy = "false";
  }
}

byId("login").onsubmit = reporting(() => {
  storeKey(byId("key").value.trim());
  byId("key").value = "";
  return showAddress();
});
byId("logout").onclick = () => {
  storeKey("");
  location.reload();
};
window.onhashchange = reporting(showAddress);

watchMetrics();
await reporting(showAddress)();
