/** A restricted node keeps its footers small. That must neither lose nor repeat a line. */

import { expect, test } from "vitest";
import {
  encodeFooter,
  readFooter,
  SKIPPABLE_HEADER_BYTES,
  TRAILER_BYTES,
} from "../../../src/keep/segments/segment-format.js";
import { loadZstd } from "../../../src/sources/kept/zstd-codec.js";
import { DELAY_MS, SimulatedKeeper } from "./simulated-keeper.js";
import { toyParser } from "./simulated-ports.js";

async function withoutPositions(segment: Buffer): Promise<Buffer> {
  const footer = await readFooter(segment.length, async (start, end) => segment.subarray(start, end));
  const footerBytes = SKIPPABLE_HEADER_BYTES + segment.readUInt32LE(segment.length - TRAILER_BYTES) + TRAILER_BYTES;
  return Buffer.concat([
    segment.subarray(0, -footerBytes),
    encodeFooter({ ...footer, state: { ...footer.state, files: [] } }),
  ]);
}

test("A keeper that resumes without positions keeps each line once, and restores no forgotten one", async () => {
  await loadZstd();
  const node = new SimulatedKeeper(await toyParser(), false);
  const written: string[] = [];
  let count = 0;
  const sizes = new Map<string, number>();
  const append = (path: string): void => {
    const line = `${new Date(node.disk.wallMs()).toISOString()} INFO line ${count++}`;
    node.disk.write(path, sizes.get(path) ?? 0, Buffer.from(`${line}\n`));
    sizes.set(path, (sizes.get(path) ?? 0) + line.length + 1);
    written.push(line);
  };
  await node.start();
  for (const path of ["a/idle.log", "a/busy.log", "a/busy.log"]) append(path);
  await node.run(15 * DELAY_MS);
  const [forgotten] = written.splice(1, 1);
  expect(await node.forget(node.keeper, new Set([forgotten]))).toEqual([]);
  await node.run(15 * DELAY_MS);
  node.kill();
  for (const [name, segment] of node.objects.local) node.objects.local.set(name, await withoutPositions(segment));
  append("a/busy.log");
  await node.start();
  append("a/busy.log");
  await node.run(15 * DELAY_MS);
  const { rows } = await node.standIn();
  expect(rows.flatMap(({ line }) => line || []).sort()).toEqual(written.toSorted());
  expect([...(await node.storedTexts()).values()].join()).not.toContain(forgotten);
  node.disk.remove("a/idle.log");
  node.disk.remove("a/busy.log");
  await node.run(15 * DELAY_MS);
  const kept = await node.list()(node.keeper);
  expect(kept.rows.flatMap(({ line }) => line || []).sort()).toEqual(written.toSorted());
});
