// The rules for JavaScript and TypeScript. Paths start at the root of the repository.
import js from "@eslint/js";
import { defineConfig } from "eslint/config";
import globals from "globals";
import typescript from "typescript-eslint";

const browser = ["net/server/dashboard/**", "examples/web/**"];

export default defineConfig(
  js.configs.recommended,
  { rules: { eqeqeq: ["error", "smart"], "no-eval": "error", "no-var": "error", "prefer-const": "error" } },
  { files: ["**/*.{ts,mts,cts,tsx}"], extends: [typescript.configs.recommended] },
  { files: browser, languageOptions: { globals: globals.browser } },
  { ignores: browser, languageOptions: { globals: globals.node } },
);
