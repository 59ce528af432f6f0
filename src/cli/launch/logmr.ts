#!/usr/bin/env node
/** Entry point of `logmr`. Worker threads are started first, so that they boot while the client bundle loads. */

import { spawn } from "node:child_process";
import { accessSync, constants, existsSync } from "node:fs";
import { join } from "node:path";
import { CODE_CACHE, loadClient } from "./code-cache.js";
import { prestartThreads } from "./prestart-threads.js";

/** Creates the code cache in the background if the package has none for this version of Node and is writable. */
function ensureCodeCache(): void {
  if (existsSync(CODE_CACHE)) return;
  try {
    accessSync(__dirname, constants.W_OK);
  } catch {
    return;
  }
  spawn(process.execPath, [join(__dirname, "warm-up.js")], { cwd: __dirname, detached: true, stdio: "ignore" })
    .on("error", () => undefined)
    .unref();
}

const prestarted = prestartThreads(process.argv.slice(2), __dirname);
void loadClient().runCommand(prestarted).then(ensureCodeCache);
