// The view of the snapshots of one collection, or of the whole database.
import { addressOf, visit } from "./address.js";
import { request, requestFile, storedKey } from "./api.js";
import { pathOf } from "./collection.js";
import { button, byId, element, numeric, reporting, table } from "./dom.js";
import { bytesText } from "./format.js";

const COLUMNS = ["Name", "Created (UTC)", numeric("Size"), { title: "SHA-256", className: "checksum" },
  { title: "", className: "actions" }];
// The browser needs a moment to start a download, and gives no signal when it has.
const BLOB_LIFETIME_MS = 60_000;

// Reloads the list that is shown now, which may be another one than when a long request began.
let refresh = null;

// Shows `text` while `work` runs. The work continues if the user goes to another view.
async function withProgress(text, work) {
  const controls = [byId("create-snapshot"), byId("restore").querySelector("button")];
  byId("progress").textContent = text;
  for (const control of controls) control.disabled = true;
  try {
    await work();
  } finally {
    byId("progress").textContent = "";
    for (const control of controls) control.disabled = false;
  }
}

// A link cannot send the key. With one, the page must first load the whole file.
async function download(path, name) {
  if (!storedKey()) return element("a", { href: path, download: name }).click();
  await withProgress(`Downloading ${name}…`, async () => {
    const href = URL.createObjectURL(await requestFile(path));
    element("a", { href, download: name }).click();
    setTimeout(() => URL.revokeObjectURL(href), BLOB_LIFETIME_MS);
  });
}

async function restore(signal) {
  const name = byId("target").value, [file] = byId("upload").files, path = await pathOf(name);
  const { exists } = await request("GET", `${path}/exists`);
  const question = `Replace the collection "${name}" with ${file.name}? Its current points will be lost.`;
  if (exists && !confirm(question)) return;
  const body = new FormData();
  body.append("snapshot", file);
  await withProgress(`Restoring ${name} from ${file.name}…`,
    () => request("POST", `${path}/snapshots/upload`, { body }));
  byId("upload").value = "";
  if (!signal.aborted) visit(addressOf(name, "points"));
}

function rowOf(folder, { name, creation_time: time, size, checksum = "" }) {
  const path = `${folder}/${encodeURIComponent(name)}`;
  const remove = async () => {
    if (!confirm(`Delete the snapshot ${name}?`)) return;
    await request("DELETE", path);
    await refresh();
  };
  return [name, time?.replace("T", " ") ?? "", bytesText(size), checksum,
    element("span", {}, button("Download", () => download(path, name)), " ", button("Delete", remove))];
}

export async function showSnapshots({ collection, signal }) {
  const folder = `${collection?.path ?? ""}/snapshots`;
  let loads = 0;
  refresh = async () => {
    const load = ++loads, all = await request("GET", folder, { signal });
    if (load !== loads) return;
    all.sort((a, b) => (b.creation_time + b.name).localeCompare(a.creation_time + a.name));
    byId("snapshots").replaceChildren(table(COLUMNS, all.map((each) => rowOf(folder, each)), "No snapshots yet"));
  };
  byId("snapshots").replaceChildren();
  byId("target").value = collection?.name ?? "";
  byId("create-snapshot").textContent = collection ? "Create a snapshot" : "Create a snapshot of all collections";
  byId("create-snapshot").onclick = reporting(async () => {
    await withProgress("Creating a snapshot…", () => request("POST", folder));
    await refresh();
  });
  byId("restore").onsubmit = reporting(() => restore(signal));
  await refresh();
}
