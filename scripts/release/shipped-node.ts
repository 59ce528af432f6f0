/** Prints the path of the Node.js that the packages ship. */

import { join } from "node:path";
import { readFlags, run, ScriptError } from "../command-line.js";
import { shippedNode } from "./package/native-files.js";

const HELP = `Usage: npm run tool -- shipped-node

Prints the path of the Node.js that the packages ship. The first run downloads it and verifies its checksum.
`;

await run("shipped-node", async () => {
  readFlags(HELP, {});
  if (process.platform !== "linux" || (process.arch !== "x64" && process.arch !== "arm64")) {
    throw new ScriptError("the packages ship Node.js only for Linux on x64 and arm64");
  }
  const { nodeDirectory } = await shippedNode(process.arch);
  process.stdout.write(`${join(nodeDirectory, "bin/node")}\n`);
});
