import { expect, test } from "vitest";
import { FailedHolders } from "../../../src/cluster/job/failed-holders.js";
import type { JobEntry } from "../../../src/cluster/job/job-entry.js";
import type { View } from "../../../src/cluster/member.js";
import type { Protocol } from "../../../src/cluster/protocol.js";
import { DROPPED_HOLDERS } from "../../../src/job/revisions.js";

const semanticsOf = (revision: number) => ({
  semanticsVersion: 1,
  revisions: { [DROPPED_HOLDERS]: 1, "format:json": revision },
});

test.each([
  [1, 5_000, []],
  [0, 4_999, []],
  [0, 5_000, ["anna"]],
])(
  "If a holder returns with revision %i, a search of revision 1 that has waited %i ms drops %j",
  (revision, nowMs, names) => {
    const view = { members: [{ id: "a", name: "anna", state: "alive", ...semanticsOf(revision) }] } as unknown as View;
    const manifest = { ...semanticsOf(1), files: [{ source: "app", node: "a", path: "a.log", scanSize: 1 }] };
    const entry = { record: { manifest }, stalled: [], changedAtMs: 0, progressedAtMs: 0 } as unknown as JobEntry;
    const holders = new FailedHolders(view, { failedHolderMs: 5_000, stalledHolderMs: 30_000 } as Protocol);
    holders.setView(0, view);
    expect(holders.of(nowMs, entry).map(({ name }) => name)).toEqual(names);
  },
);
