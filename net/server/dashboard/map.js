// The map: a random sample of a collection and the results of a search, coloured by a field.
import { request } from "./api.js";
import { assignColours, colourFields } from "./colours.js";
import { byId, element, showOptions } from "./dom.js";
import { fieldsOf, idText, pointsText, shorten, valueText } from "./format.js";
import { fitProjection, normalise } from "./projection.js";

const SAMPLE_POINTS = 400;
// Payloads can be large, so only this many are read whole, to find their fields.
const PROBED_POINTS = 40;
const TITLE_CHARACTERS_MAX = 80;

let sample = null;  // is kept from search to search, so that the map stays the same
let circles = new Map();  // by idText()

export function forgetSample() {
  sample = null;
}

const vectorOf = ({ vector }, using) => Array.isArray(vector) ? vector : vector?.[using];

const getPoints = async ({ collection, signal }, ids, members) =>
  ids.length ? request("POST", `${collection.path}/points`, { body: { ids, ...members }, signal }) : [];

// Returns null if there are too few points for a map.
async function loadSample(view) {
  const { collection, using, signal } = view;
  const body = { query: { sample: "random" }, filter: { must: { has_vector: using } }, limit: SAMPLE_POINTS,
    with_vector: [using] };
  const { points } = await request("POST", `${collection.path}/points/query`, { body, signal });
  if (points.length < 2) return null;
  const probed = await getPoints(view, points.slice(0, PROBED_POINTS).map((point) => point.id), { with_payload: true });
  const { paths, best } = colourFields(probed.map((point) => fieldsOf(point.payload)));
  showOptions(byId("colour"), [["", "nothing"], ...paths.map((path) => [path, path])], best);
  const project = fitProjection(points.map((point) => vectorOf(point, using)));
  return { using, project, dots: points.map((point) => ({ id: point.id, location: project(vectorOf(point, using)) })) };
}

// The results come last, so that they are drawn on top.
async function loadDots(view) {
  const { using, marked } = view, { project, dots } = sample, keys = new Set(marked.map(idText));
  const results = await getPoints(view, marked, { with_payload: false, with_vector: [using] });
  return [...dots.filter((dot) => !keys.has(idText(dot.id))),
    ...results.filter((point) => vectorOf(point, using))
      .map((point) => ({ id: point.id, location: project(vectorOf(point, using)), isResult: true }))];
}

async function loadValues(view, dots, path) {
  const points = path ? await getPoints(view, dots.map((dot) => dot.id), { with_payload: [path] }) : [];
  const values = new Map(points.map((point) => [idText(point.id), fieldsOf(point.payload).get(path)]));
  return dots.map((dot) => values.get(idText(dot.id)));
}

function svgElement(tag, attributes, ...children) {
  const node = document.createElementNS(byId("map").namespaceURI, tag);
  for (const [name, value] of Object.entries(attributes)) node.setAttribute(name, value);
  node.append(...children);
  return node;
}

async function draw(view) {
  const path = byId("colour").value, dots = await loadDots(view), values = await loadValues(view, dots, path);
  if (path !== byId("colour").value) return;
  const { legend, colours } = path ? assignColours(values) : { legend: [], colours: dots.map(() => "plain") };
  const locations = normalise(dots.map((dot) => dot.location));
  circles = new Map(dots.map(({ id, isResult }, i) => {
    const value = values[i] === undefined ? "" : `: ${shorten(valueText(values[i]), TITLE_CHARACTERS_MAX)}`;
    const circle = svgElement("circle", { cx: 100 * locations[i][0], cy: 100 * locations[i][1], r: isResult ? 3.2 : 2,
      class: isResult ? `${colours[i]} result` : colours[i] }, svgElement("title", {}, idText(id), value));
    circle.onclick = () => view.similar(id);
    return [idText(id), circle];
  }));
  byId("map").replaceChildren(...circles.values());
  if (dots.some((dot) => dot.isResult)) legend.push({ colour: "ring", label: "result" });
  byId("legend").replaceChildren(
    ...legend.map(({ colour, label }) => element("li", {}, element("i", { className: colour }), label)));
  byId("map-caption").textContent = `A random sample of ${pointsText(sample.dots.length)}, along the two ` +
    "directions in which it varies most. Click a point to find similar ones.";
}

// `view` is { collection, using, marked, similar, signal }; `marked` has the ids of the results.
// An error, such as a limit of strict mode, replaces the map and leaves the results alone.
export async function showMap(view) {
  const settings = view.collection.dense.get(view.using), figure = byId("figure");
  byId("colour").onchange = byId("with-map").onchange = () => showMap(view);
  byId("map-switch").hidden = !settings || Boolean(settings.multivector_config);
  if (byId("map-switch").hidden || !byId("with-map").checked) {
    figure.hidden = true;
    return;
  }
  try {
    if (sample?.using !== view.using) sample = await loadSample(view);
    if (sample) await draw(view);
    if (view.signal.aborted) return;
    Object.assign(figure, { hidden: !sample || !byId("with-map").checked, className: "" });
  } catch (error) {
    if (view.signal.aborted) return;
    byId("map-caption").textContent = `No map: ${error.message}`;
    Object.assign(figure, { hidden: false, className: "failed" });
  }
}

// Enlarges the circle of a point, or none if `id` is null.
export function highlight(id) {
  byId("map").querySelector(".highlighted")?.classList.remove("highlighted");
  if (id !== null) circles.get(idText(id))?.classList.add("highlighted");
}
