// The examples of the console. The numbered ones are a short tutorial.
import { requestText } from "./address.js";

const TREES = "/collections/trees";

// Pairs of a request and its title.
export const EXAMPLES = [
  ["1. Create a collection", "PUT", TREES, { vectors: { size: 3, distance: "Cosine" } }],
  ["2. Upsert points", "PUT", `${TREES}/points`, { points: [
    { id: 1, vector: [1, 0, 0], payload: { name: "oak", height: 35, use: "wood for barrels" } },
    { id: 2, vector: [0, 1, 0], payload: { name: "yew", height: 15, use: "wood for bows" } },
    { id: 3, vector: [0, 1, 1], payload: { name: "pine", height: 40, use: "masts for ships" } }] }],
  ["3. Create a text index", "PUT", `${TREES}/index`, { field_name: "use", field_schema: "text" }],
  ["4. Search by vector", "POST", `${TREES}/points/query`, { query: [0, 1, 0.5], limit: 2, with_payload: true }],
  ["5. Search by words", "POST", `${TREES}/points/query`,
    { query: { text: "ships" }, using: "use", with_payload: true }],
  ["6. Count with a filter", "POST", `${TREES}/points/count`, { filter: "height >= 20 and name != oak" }],
  ["7. Delete the collection", "DELETE", TREES],
  ["List collections", "GET", "/collections"],
  ["Check the health", "GET", "/health"],
].map(([title, ...parts]) => [requestText(...parts), title]);
