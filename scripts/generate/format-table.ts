/** Generates the table of built-in formats in docs/reference/formats.md. With `--check`, verifies that it is up to date. */

import { FORMATS, SAMPLED_FORMATS } from "../../src/engine/front/formats.js";
import { writeTables } from "./manual/write-tables.js";

const rows = [...FORMATS, ...SAMPLED_FORMATS]
  .toSorted((left, right) => (left.name < right.name ? -1 : 1))
  .map(({ name, description }) => `| \`${name}\` | ${description.replace(/[|<>*]/g, "\\$&")} |`);

writeTables("docs/reference/formats.md", { formats: ["| name | description |", "|---|---|", ...rows] });
