// The table of the server's health checks.
import { request } from "./api.js";
import { badge, note, table } from "./dom.js";

const LEVELS = { healthy: "good", warning: "warning", critical: "bad" };

// A token for some collections cannot read the report, so an error only replaces the table.
export async function healthTable(signal) {
  try {
    const { checks } = await request("GET", "/health", { signal });
    return table(["Check", "Level", { title: "Message", className: "text" }],
      Object.entries(checks).map(([name, { level, message }]) => [name, badge(LEVELS[level], level), message]));
  } catch (error) {
    signal.throwIfAborted();
    return note(error.message);
  }
}
