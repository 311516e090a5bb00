// Reads and writes JSON without rounding: integers beyond 2^53, such as ids, are BigInts.

function keepInteger(key, value, context) {
  if (!Number.isInteger(value) || Number.isSafeInteger(value) || Math.abs(value) > 2 ** 64) return value;
  if (!context) throw new Error("this browser rounds integers above 2^53; use a newer one");
  return /^-?\d+$/.test(context.source) ? BigInt(context.source) : value;
}

export const parse = (text) => JSON.parse(text, /\d{16}/.test(text) ? keepInteger : undefined);

export const stringify = (value) =>
  JSON.stringify(value, (key, each) => typeof each === "bigint" ? JSON.rawJSON(String(each)) : each);

// Parses what the user has typed into the field `name`.
export function parseInput(name, text) {
  try {
    return parse(text);
  } catch (error) {
    throw new Error(`${name}: ${error.message}`, { cause: error });
  }
}

// A string, an empty object, an array of numbers, or punctuation.
const TOKEN = /"[^"\\]*(?:\\.[^"\\]*)*"|\{\}|\[[-+.,\deE]*\]|[{}[\],:]/g;

// Indents compact JSON. It works on the text, so numbers and the order of members stay as they are.
export function indent(text) {
  let depth = 0;
  const newLine = (change) => "\n" + "  ".repeat(depth += change);
  return text.replace(TOKEN, (token) => {
    if (token === "{" || token === "[") return token + newLine(1);
    if (token === "}" || token === "]") return newLine(-1) + token;
    if (token === ",") return token + newLine(0);
    if (token === ":") return ": ";
    return token.startsWith("[") ? token.replaceAll(",", ", ") : token;
  });
}

export const pretty = (value) => indent(stringify(value));
