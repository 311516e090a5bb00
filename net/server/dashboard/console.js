// The console: sends a request as it is typed, and shows the response while it arrives.
import { isDotSegment, send } from "./api.js";
import { badge, byId, reporting, showOptions } from "./dom.js";
import { EXAMPLES } from "./examples.js";
import { bytesText, countText } from "./format.js";
import { indent } from "./json.js";

// A browser needs seconds to lay out more.
const RESPONSE_CHARACTERS_MAX = 500_000;

// Refuses a path that the browser would change, because the request could then reach another collection or host.
function parseRequest(text) {
  const found = /^(GET|POST|PUT|PATCH|DELETE)[ \t]+([^\n]+)(.*)$/is.exec(text.trim());
  if (!found) throw new Error("request: must begin with a method and a path, such as GET /collections");
  const method = found[1].toUpperCase(), path = found[2].trim().replace(/^\/?/, "/"), body = found[3].trim();
  const segments = path.split("?")[0].replace(/%2e/gi, ".").split("/");
  if (/^\/\/|^\/\w+:\/\//.test(path)) throw new Error("path: must not have a host");
  if (/[#\\\t\r]/.test(path)) throw new Error("path: #, \\ and tabs must be percent-encoded");
  if (segments.some(isDotSegment)) throw new Error('path: browsers cannot send "." or ".."; use an alias');
  if (method === "GET" && body) throw new Error("body: not allowed with GET");
  return { method, path, body: body || undefined };
}

// Returns a remark if the response is not shown completely.
async function showBody(response) {
  const type = response.headers.get("content-type") ?? "text/plain", output = byId("response");
  if (!/^text\/|json/.test(type)) {
    await response.body.cancel();
    return `not shown: ${type}, ${bytesText(Number(response.headers.get("content-length")))}`;
  }
  const reader = response.body.pipeThrough(new TextDecoderStream()).getReader();
  const isJson = type.startsWith("application/json");
  let text = "";
  for (let part = await reader.read(); !part.done; part = await reader.read()) {
    text += part.value;
    if (text.length > RESPONSE_CHARACTERS_MAX) {
      output.textContent = `${text.slice(0, RESPONSE_CHARACTERS_MAX)}…`;
      await reader.cancel();
      return `cut after ${countText(RESPONSE_CHARACTERS_MAX)} characters`;
    }
    if (!isJson) output.append(part.value);
  }
  if (isJson) output.textContent = indent(text);
  return "";
}

async function run(afterWrite) {
  byId("response").replaceChildren();
  byId("outcome").replaceChildren();
  const { method, path, body } = parseRequest(byId("editor").value), controller = new AbortController();
  const started = performance.now();
  let status = "";
  Object.assign(byId("stop"), { hidden: false, onclick: () => controller.abort() });
  byId("send").disabled = true;
  try {
    const response = await send(method, path, { body, signal: controller.signal });
    status = badge(response.ok ? "good" : "bad", `Status ${response.status}`);
    byId("outcome").replaceChildren(status);
    const remark = await showBody(response);
    byId("outcome").append(` ${Math.round(performance.now() - started)} ms${remark && `, ${remark}`}`);
  } catch (error) {
    if (!controller.signal.aborted) throw error;
    byId("outcome").replaceChildren(status, " stopped");
  } finally {
    byId("stop").hidden = true;
    byId("send").disabled = false;
  }
  if (method !== "GET") await afterWrite();
}

// `showNames` reloads the list of collections.
export function showConsole({ parameters, showNames }) {
  const editor = byId("editor"), examples = byId("examples");
  editor.value = parameters.request ?? (editor.value || "GET /collections");
  editor.onkeydown = (event) => {
    if (event.key === "Enter" && (event.ctrlKey || event.metaKey)) byId("send").click();
  };
  showOptions(examples, [["", "Examples"], ...EXAMPLES]);
  examples.onchange = () => { editor.value = examples.value || editor.value; };
  byId("console").onsubmit = reporting(() => run(showNames));
}
