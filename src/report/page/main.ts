/** Browser entry point: decodes the embedded cube and renders it. */

import type { Cube } from "../cube/cube.js";
import { listenToClicks } from "./clicks.js";
import { decoded } from "./decode.js";
import { ReportPage } from "./report-page.js";
import { listenToKeys, listenToPointer } from "./timeline-input.js";

const [root, data] = ["report", "cube"].map((id) => document.getElementById(id));
if (root !== null && root !== undefined && data !== null && data !== undefined) {
  const page = new ReportPage(root, await decoded<Cube>(data.textContent ?? ""));
  listenToClicks(page);
  listenToPointer(page);
  listenToKeys(page);
  document.documentElement.dataset["ready"] = "true";
}
