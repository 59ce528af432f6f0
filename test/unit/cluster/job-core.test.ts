import { describe, expect, it } from "vitest";
import { encodeJson } from "../../../src/base/json-bytes.js";
import { decodeJobMessage, MAX_BEACON_JOBS } from "../../../src/cluster/job/job-messages.js";
import { viewOf } from "./cluster-cores.js";
import { coreOf, JOB, kinds } from "./job-node.js";

describe("Requests for an unknown job", () => {
  it("go to the successors, then to all members, and then return not found", () => {
    const node = coreOf(viewOf("a", "a b c d e f"));
    const first = node.step({ kind: "ask", what: "status", caller: 3, jobId: JOB });
    const second = node.nobodyKnows(first);
    const requested = [...first, ...second].flatMap((effect) => (effect.kind === "fetch" ? [effect.from] : []));
    expect(requested.sort()).toEqual(["b", "c", "d", "e", "f"]);
    expect(node.nobodyKnows(second)).toContainEqual({ kind: "status", caller: 3, status: undefined, silent: [] });
  });

  it("name the members that may have it: unresponsive and suspect ones, but not dead ones", () => {
    const node = coreOf(viewOf("a", "a b c d e? f!"));
    const requested = node.step({ kind: "ask", what: "status", caller: 3, jobId: JOB });
    const outcomes = { b: undefined, c: "unreachable" } as const;
    for (const effect of requested) {
      if (effect.kind !== "fetch" || !(effect.from in outcomes)) continue;
      const outcome = outcomes[effect.from as string as keyof typeof outcomes];
      node.step({ kind: "fetched", jobId: JOB, from: effect.from, outcome });
    }
    const ends = [...node.at(1000), ...node.at(2000)];
    expect(ends).toContainEqual({ kind: "status", caller: 3, status: undefined, silent: ["c", "d", "e"] });
  });

  it("do not wait longer than a second for each round", () => {
    const node = coreOf(viewOf("a", "a b c d e f"));
    node.step({ kind: "ask", what: "result", caller: 3, jobId: JOB });
    expect(kinds(node.at(999))).toEqual([]);
    node.at(1000);
    expect(node.at(2000)).toContainEqual(
      expect.objectContaining({ kind: "ended", caller: 3, record: undefined, status: undefined }),
    );
  });
});

describe("Job messages", () => {
  it("keep a full beacon under the gossip size limit", () => {
    const entry = { jobId: JOB, manifestDigest: "f".repeat(32), doneBytes: 2 ** 52, doneSpans: 100_000 };
    const message = { kind: "beacon" as const, jobs: Array.from({ length: MAX_BEACON_JOBS }, () => entry) };
    const bytes = encodeJson(message);
    expect(bytes.length).toBeLessThan(64 * 1024);
    expect(decodeJobMessage(bytes)).toEqual(message);
  });

  it.each(["", "null", "[]", '{"kind":"announce"}', '{"kind":"beacon","jobs":[null]}', '{"kind":"beacon","jobs":7}'])(
    "are ignored when malformed: %s",
    (text) => {
      expect(decodeJobMessage(new TextEncoder().encode(text))).toBeUndefined();
    },
  );
});
