// The view of a collection's vector indexes with their recall, its payload indexes and its settings.
import { consoleAddress } from "./address.js";
import { indexOf } from "./collection.js";
import { byId, numeric, table } from "./dom.js";
import { bytesText, countText } from "./format.js";
import { pretty, stringify } from "./json.js";

function vectorTable(collection) {
  const dense = [...collection.dense].map(([name, settings]) => {
    const index = indexOf(collection, name);
    const { size, datatype = "float32", distance, multivector_config: multi } = settings;
    const type = `${size} × ${datatype}${multi ? ", multivector" : ""}`;
    return [name || "unnamed", type, distance, index.method, index.recall, index.layout ?? "", index.codes ?? "",
      index.default_ef || "", index.file_bytes === undefined ? "" : bytesText(index.file_bytes)];
  });
  const sparse = [...collection.sparse.keys()]
    .map((name) => [name, "sparse", "Dot", "inverted", "exact", "", "", "", ""]);
  const columns = ["Name", "Type", "Distance", "Index", numeric("Recall"), "Layout", "Codes", numeric("Default ef"),
    numeric("Size")];
  return table(columns, [...dense, ...sparse], "This collection has no vectors.");
}

function payloadTable({ info }) {
  const rows = Object.entries(info.payload_schema).map(([field, index]) => {
    const options = Object.entries(index.params ?? {}).filter(([name]) => name !== "type")
      .map(([name, value]) => `${name}: ${stringify(value)}`);
    if (index.automatic) options.unshift("automatic");
    return [field, index.data_type, countText(index.points), options.join(", ")];
  });
  return table(["Field", "Type", numeric("Points"), { title: "Options", className: "text" }], rows, "None yet");
}

export function showIndexes({ collection }) {
  byId("vector-indexes").replaceChildren(vectorTable(collection));
  byId("payload-indexes").replaceChildren(payloadTable(collection));
  byId("create-index").href =
    consoleAddress("PUT", `${collection.path}/index`, { field_name: "kind", field_schema: "keyword" });
  byId("settings").textContent = pretty(collection.info.config);
}
