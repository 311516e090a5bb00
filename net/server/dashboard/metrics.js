// The live metrics in the header, which are computed from /metrics.
import { isRefusal, send, storedKey } from "./api.js";
import { byId, showFacts } from "./dom.js";
import { bytesText, countText } from "./format.js";

const INTERVAL_MS = 2000;

let lastTotals = null;
let refusedKey = null;  // is not sent again, because each refusal adds a line to the audit log

function showMetrics(text) {
  const lines = text.split("\n").filter((line) => !line.includes('endpoint="/metrics"'));
  const sum = (name) => lines.filter((line) => name.test(line))
    .reduce((total, line) => total + Number(line.split(" ").at(-1)), 0);
  const totals = { time: performance.now() / 1000, requests: sum(/^\w+_responses_total/),
    seconds: sum(/^\w+_duration_seconds_sum/) };
  // The counters start again at 0 when the server restarts.
  const growth = (name) => Math.max(0, totals[name] - (lastTotals ?? totals)[name]);
  showFacts(byId("metrics"), {
    "Requests/s": (growth("requests") / growth("time") || 0).toFixed(1),
    "Mean time": growth("requests") ? `${(1000 * growth("seconds") / growth("requests")).toFixed(2)} ms` : "–",
    Points: countText(sum(/^grape_points /)),
    Memory: bytesText(sum(/^process_resident_memory_bytes/)),
    Connections: sum(/^grape_connections/),
  });
  lastTotals = totals;
}

async function update() {
  const key = storedKey();
  if (key === refusedKey) return;
  const response = await send("GET", "/metrics");
  const text = await response.text();
  refusedKey = isRefusal(response.status) ? key : null;
  if (response.ok) showMetrics(text);
  else byId("metrics").replaceChildren();
}

export async function watchMetrics() {
  if (!document.hidden) await update().catch(() => byId("metrics").replaceChildren());
  setTimeout(watchMetrics, INTERVAL_MS);
}
