// The dialog that shows one whole point. It cuts nothing.
import { request } from "./api.js";
import { byId, element, note } from "./dom.js";
import { countText, fieldsOf, idText, isObject } from "./format.js";
import { pretty } from "./json.js";

const folded = (title, value) =>
  element("details", {}, element("summary", {}, title), element("pre", {}, pretty(value)));

function fieldList(payload) {
  const fields = [...fieldsOf(payload)];
  if (!fields.length) return note("No payload");
  return element("dl", { className: "fields" }, ...fields.flatMap(([path, value]) => [
    element("dt", {}, path),
    typeof value === "string" ? element("dd", {}, value) : element("dd", { className: "json" }, pretty(value)),
  ]));
}

function shapeText(vector) {
  if (!Array.isArray(vector)) return `sparse, ${countText(vector.indices.length)} elements`;
  return `${countText(vector.length)}${isObject(vector[0]) ? ` × ${countText(vector[0].length)}` : ""} elements`;
}

// `similar` searches for the neighbours of an id. It is null if the collection has no vectors.
export async function showPoint(collection, id, similar, signal) {
  const body = { ids: [id], with_payload: true, with_vector: true };
  const [point] = await request("POST", `${collection.path}/points?with_version=true`, { body, signal });
  if (!point) throw new Error(`point ${idText(id)} no longer exists`);
  const vectors = Array.isArray(point.vector) ? [["", point.vector]] : Object.entries(point.vector ?? {});
  byId("point-title").textContent = `Point ${idText(id)}`;
  byId("point-body").replaceChildren(
    fieldList(point.payload),
    ...vectors.map(([name, vector]) => folded(`${`Vector ${name}`.trim()}: ${shapeText(vector)}`, vector)),
    folded(`JSON of version ${point.version}`, point));
  Object.assign(byId("point-similar"), { hidden: !similar, onclick: () => similar(id) });
  byId("point").showModal();
}
