/** Parses and prints format strings, without loading the formats. */

export { parseSpec, printSpec } from "../formats/model/spec-syntax.js";
