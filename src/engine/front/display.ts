/** Formats values and hints for display. It loads neither the compiler nor the formats, so that clients start quickly. */

export { nearestName, suggestion } from "../errors/nearest-name.js";
export { isNumeric, jsonText, plainText } from "../finish/cell-text.js";
export { csvHeader, csvLine, jsonLabels, jsonObject } from "../finish/row-lines.js";
