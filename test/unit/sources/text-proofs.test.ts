/** Jobs share a file's generation only while the text that the earlier job listed is unchanged. The oracle keeps that text. */

import { appendFileSync, closeSync, fstatSync, openSync, readFileSync, writeSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { LEAF_BYTES } from "../../../src/job/tree.js";
import { MAX_PRESUMED_MS } from "../../../src/sources/model/quiet-time.js";
import { FileGenerations } from "../../../src/sources/table/file-generations.js";
import { TextProver } from "../../../src/sources/table/text-proofs.js";
import { removeDirectory, temporaryDirectory } from "../../support/directories.js";
import { RandomStream } from "../../support/random-stream.js";

function openLog() {
  const directory = temporaryDirectory("text-proofs");
  const [path, state] = [join(directory, "app.log"), join(directory, "state")];
  appendFileSync(path, "a".repeat(LEAF_BYTES + 10_000));
  const descriptor = openSync(path, "r+");
  onTestFinished(() => {
    closeSync(descriptor);
    removeDirectory(directory);
  });
  const log = { path, descriptor, generations: new FileGenerations(state), wallMs: Date.now(), changes: 0 };
  return Object.assign(log, {
    restart: () => Object.assign(log, { generations: new FileGenerations(state) }),
    append(bytes) {
      appendFileSync(path, "b".repeat(bytes));
      log.changes += 1;
    },
    /** The times are simulated, so that they differ for each change. */
    stats: () => ({ ...fstatSync(descriptor), birthtimeMs: 1, mtimeMs: log.changes, ctimeMs: 2 + log.changes }),
  });
}

async function list(log, presumesAppends) {
  const [{ path, descriptor, generations }, stats] = [log, log.stats()];
  const prover = new TextProver(log.wallMs, presumesAppends);
  const generation =
    generations.unchanged(path, stats, prover) ??
    (await generations.proven(path, descriptor, stats, generations.generationOf(path, descriptor, stats), prover));
  generations.save();
  return generation;
}

test.each([1, 2, 3, 4, 5, 6])("No job reuses the keys of edited text (seed %i)", async (seed) => {
  const [log, random] = [openLog(), new RandomStream(seed, "history")];
  /** The whole leaves that jobs listed under each generation, and when they first differed from the file. */
  const listed = new Map();
  let reuses = 0;
  for (let step = 0; step < 60; step += 1) {
    log.wallMs += random.integer(1, MAX_PRESUMED_MS / 2);
    if (random.chance(0.2)) {
      const position = random.integer(5_000, log.stats().size - 5_000);
      writeSync(log.descriptor, `<${step}>`, position);
      for (const one of listed.values()) if (position < one.bytes) one.editedAtMs ??= log.wallMs;
      log.append(1);
    }
    if (random.chance(0.7)) log.append(random.pick([100, 100, 300_000]));
    if (random.chance(0.15)) log.restart();
    // A small query observes the file, but needs no proof.
    if (random.chance(0.3)) log.generations.generationOf(log.path, log.descriptor, log.stats());
    const presumesAppends = random.chance(0.5);
    const generations = await Promise.all([list(log, presumesAppends), list(log, presumesAppends)]);
    for (const generation of generations) {
      const before = listed.get(generation);
      if (before?.editedAtMs !== undefined)
        expect(log.wallMs - before.editedAtMs).toBeLessThan(presumesAppends ? MAX_PRESUMED_MS : 0);
      const bytes = Math.floor((readFileSync(log.path).length - 1) / LEAF_BYTES) * LEAF_BYTES;
      if (before !== undefined && before.step < step) reuses += 1;
      listed.set(generation, { ...before, step, bytes });
    }
  }
  expect(reuses).toBeGreaterThan(20);
});

test("A file that only grows keeps its generation, also across restarts", async () => {
  const log = openLog();
  const first = await list(log, false);
  for (const presumesAppends of [false, true, true, false]) {
    log.wallMs += MAX_PRESUMED_MS * 0.6;
    log.append(700_000);
    log.restart();
    expect(await list(log, presumesAppends)).toBe(first);
  }
});
