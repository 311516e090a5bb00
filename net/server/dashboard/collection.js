// Loads the list of collections and the description of one.
import { consoleAddress } from "./address.js";
import { isDotSegment, request } from "./api.js";
import { badge, link } from "./dom.js";

const LEVELS = { green: "good", yellow: "warning", red: "bad" };

export async function loadNames(options) {
  const { collections } = await request("GET", "/collections", options);
  return collections.map((each) => each.name).sort(new Intl.Collator("en", { numeric: true }).compare);
}

// A browser can reach the collections "." and ".." only through an alias.
export async function pathOf(name, options) {
  if (!isDotSegment(name)) return `/collections/${encodeURIComponent(name)}`;
  const { aliases } = await request("GET", "/aliases", options);
  const alias = aliases.find((each) => each.collection_name === name && !isDotSegment(each.alias_name));
  if (alias) return pathOf(alias.alias_name);
  const actions = [{ create_alias: { collection_name: name, alias_name: name === "." ? "dot" : "dots" } }];
  const help = link(consoleAddress("POST", "/collections/aliases", { actions }), "Create an alias");
  throw Object.assign(new Error(`Browsers remove "${name}" from URLs, so this collection needs an alias.`), { help });
}

// `dense` and `sparse` are Maps from the names of vectors to their settings, and `models` to their models.
export async function loadCollection(name, signal) {
  const path = await pathOf(name, { signal });
  const info = await request("GET", path, { signal });
  const { vectors, sparse_vectors: sparse } = info.config.params, indexes = info.payload_schema;
  return {
    name, path, info,
    dense: new Map(typeof vectors.size === "number" ? [["", vectors]] : Object.entries(vectors)),
    sparse: new Map(Object.entries(sparse ?? {})),
    models: new Map(Object.entries(info.grape.models ?? {})),
    textIndexes: Object.keys(indexes).filter((field) => indexes[field].data_type === "text").sort(),
  };
}

export const statusBadge = ({ info }) => badge(LEVELS[info.status] ?? "warning", info.status);

export function vectorsText({ dense, sparse }) {
  const texts = [...[...dense].map(([name, each]) => `${name} ${each.size} ${each.distance}`),
    ...[...sparse.keys()].map((name) => `${name} sparse`)];
  return texts.join(", ").trim() || "none";
}

// Rounds down, so that only a perfect recall is shown as 100 %.
const recallText = (recall) =>
  recall == null ? "not measured" : `${(Math.floor(recall * 1000 + 1e-4) / 10).toFixed(1)} %`;

// Describes the index of a dense vector. Without one, searches scan all vectors, or their quantised codes.
export function indexOf({ info, dense }, name) {
  const graph = new Map(Object.entries(info.grape.graphs ?? {})).get(name);
  if (graph) return { ...graph, recall: recallText(graph.recall) };
  const isQuantised = dense.get(name).quantization_config ?? info.config.quantization_config;
  return { method: "none (scan)", recall: isQuantised ? recallText(null) : "exact" };
}
