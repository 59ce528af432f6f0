import { expect, test } from "vitest";
import { loadZstd } from "../../../src/sources/kept/zstd-codec.js";
import { SimulatedKeeper } from "./simulated-keeper.js";
import { toyParser } from "./simulated-ports.js";

test("positions with rounded inode numbers resume, and are saved with their exact ones", async () => {
  await loadZstd();
  const node = new SimulatedKeeper(await toyParser(), false);
  const lines: string[] = [];
  const append = (path: string, ino: number | string): void => {
    lines.push(`line ${lines.length}`);
    node.disk.write(path, node.disk.read(path).length, Buffer.from(`${lines.at(-1)}\n`));
    Object.assign(node.disk.names.get(path) ?? {}, { ino });
  };
  append("a/one.log", 2 ** 63);
  for (let restart = 0; restart < 3; restart += 1) {
    await node.start();
    await node.run(15_000);
    expect((await node.standIn()).rows.map(({ line }) => line).sort()).toEqual(lines);
    append("a/one.log", "9223372036854775810");
    append("a/two.log", "9223372036854775811");
  }
  const set = node.keeper?.options.archive.set;
  expect(set?.streams.size).toBe(2);
  expect(set?.state?.files.map(({ exactIdentity }) => exactIdentity)).toEqual([
    "1 9223372036854775810",
    "1 9223372036854775811",
  ]);
});
