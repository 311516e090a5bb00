// Builds elements and shows errors. Data is always inserted as text, never as HTML.
import { isRefusal } from "./api.js";

export const byId = (id) => document.getElementById(id);

export function element(tag, properties, ...children) {
  const node = Object.assign(document.createElement(tag), properties);
  node.append(...children);
  return node;
}

export const note = (...children) => element("p", { className: "note" }, ...children);
export const link = (href, text) => element("a", { href }, text);
export const button = (text, action) => element("button", { type: "button", onclick: reporting(action) }, text);

// `level` is "good", "warning" or "bad".
export const badge = (level, text) => element("span", { className: `badge ${level}` }, text);

export function showFacts(list, facts) {
  list.replaceChildren(...Object.entries(facts).map(
    ([name, value]) => element("div", {}, element("dt", {}, name), element("dd", {}, value))));
}

// `options` are pairs of a value and a label. Without the value `chosen`, the first one is selected.
export function showOptions(select, options, chosen) {
  select.replaceChildren(...options.map(([value, label]) => new Option(label, value, false, value === chosen)));
}

// A column is its title, or { title, className }. A row is an array of strings and nodes.
export function table(columns, rows, emptyText) {
  if (!rows.length) return note(emptyText);
  const row = (tag, cells) => element("tr", {},
    ...cells.map((cell, i) => element(tag, { className: columns[i].className ?? "" }, cell)));
  return element("div", { className: "table" }, element("table", {},
    element("thead", {}, row("th", columns.map((column) => column.title ?? column))),
    element("tbody", {}, ...rows.map((cells) => row("td", cells)))));
}

export const numeric = (title) => ({ title, className: "number" });

// Shows the message of `error`, followed by the node `error.help` if there is one.
export function showError(error) {
  if (error.name === "AbortError") return;
  if (isRefusal(error.status)) byId("login").hidden = false;
  byId("error").replaceChildren(error.message, ...(error.help ? [" ", error.help] : []));
  byId("error").hidden = false;
  byId("error").scrollIntoView({ block: "nearest" });
}

// Returns an event handler that shows the errors of `action`.
export const reporting = (action) => async (event) => {
  event?.preventDefault();
  byId("error").hidden = true;
  try {
    await action();
  } catch (error) {
    showError(error);
  }
};
