import { expect, test } from "vitest";
import { decodeSnapshotState, encodeSnapshotState } from "../../../src/node/small/snapshot-state.js";
import { manifestOf } from "../cluster/cluster-cores.js";

const manifest = manifestOf([1, 2]);
const state = encodeSnapshotState(manifest, "secret");

test("A node with the same secret reads the manifest", () =>
  expect(decodeSnapshotState(state, "secret")).toEqual(manifest));

test("A state that is changed, cut or signed with another secret is ignored", () => {
  const changed = Array.from(state, (_, at) => state.map((byte, index) => (index === at ? byte ^ 1 : byte)));
  const cut = Array.from(state, (_, length) => state.subarray(0, length));
  for (const bytes of [...changed, ...cut]) expect(decodeSnapshotState(bytes, "secret")).toBeUndefined();
  expect(decodeSnapshotState(state, "another")).toBeUndefined();
});
