/** Parses and prints format strings, without loading the formats. */

export { fieldSetsOf, withoutFieldSets } from "../formats/model/field-set-prefix.js";
export { parseSpec, printSpec } from "../formats/model/spec-syntax.js";
