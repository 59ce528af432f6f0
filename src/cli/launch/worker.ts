/** Entry point of a scan thread. */

import { parentPort } from "node:worker_threads";
import { assert } from "../../base/assert.js";
import { loadBundle } from "./code-cache.js";

assert(parentPort !== null, "this module runs in a worker thread");
loadBundle("scan").serveThread(parentPort);
