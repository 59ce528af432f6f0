#!/usr/bin/env node
/** Entry point of `logmr`. Worker threads are started first, so that they boot while the client bundle loads. */

import { loadBundle } from "./code-cache.js";
import { prestartThreads } from "./prestart-threads.js";
import { startWarmUp } from "./start-warm-up.js";

/** Time allowed for cleanup, such as closing files and stopping threads, after a command has finished. */
const LINGER_MS = 1_000;

async function main(): Promise<void> {
  const prestarted = prestartThreads(process.argv.slice(2), __dirname);
  const [, , command] = process.argv;
  await loadBundle(command === "query" || command === "search" ? command : "client").runCommand(prestarted);
  // If packets are dropped, a pending connection would keep the process alive for two minutes. All output is written by
  // now.
  setTimeout(() => process.exit(), LINGER_MS).unref();
  startWarmUp();
}

void main();
