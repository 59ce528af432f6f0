/**
 * Ends every thread that Node starts with `--require` of this file when it is asked to merge a share of the groups. The
 * product knows nothing of it.
 */

const { isMainThread, parentPort } = require("node:worker_threads");

if (!isMainThread) {
  parentPort.on("message", ({ kind }) => {
    if (kind === "finish-task") process.exit(1);
  });
}
