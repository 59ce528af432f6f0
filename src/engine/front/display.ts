/** Formats values and hints for display. It loads neither the compiler nor the formats, so that clients start quickly. */

export { isNumeric, jsonText, plainText } from "../finish/cell-text.js";
export { csvHeader, csvLine, jsonLabels, jsonObject } from "../finish/row-lines.js";
export { nearestName, suggestion } from "../sql/nearest-name.js";
