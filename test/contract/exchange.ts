/** The contract for every implementation of the exchange port. */

import { afterEach, describe, expect, test } from "vitest";
import type { Digest, JobId, NodeId } from "../../src/base/ids.js";
import type { FinishedVertex } from "../../src/job/hash-bucket.js";
import type { ExchangeHandlers, PullProgress, PullResponder } from "../../src/ports/exchange.js";
import type { HolderReply, HolderRequest } from "../../src/ports/holder-requests.js";
import type { FileDescription, Listing } from "../../src/ports/source-catalog.js";
import {
  type ExchangePair,
  JOB,
  type PullOutcome,
  pattern,
  pull,
  REQUEST,
  refuseAll,
  sameBytes,
} from "../support/exchange-pair.js";

const FINISHED: readonly FinishedVertex[] = [
  {
    vertex: { kind: "range", file: 3, level: 1, index: 2 },
    node: "one" as NodeId,
    bytes: 5_000_000_000,
    groups: 7,
    partialDigest: "b1",
  },
  { vertex: { kind: "files", level: 2, index: 0 }, node: "two" as NodeId, bytes: 96, groups: 0, partialDigest: "b2" },
];
/** As they appear in responses. */
const PLACED: readonly FinishedVertex[] = FINISHED.map((each, index) => {
  const rows = index === 0 ? {} : { rows: { count: 1, partial: Uint8Array.of(7, 0, 9) } };
  return { ...each, candidates: { by: 2, groups: [2 ** 48 - 1, 0], values: [1e300, -1], ...rows } };
});

const ASKED: HolderRequest = {
  action: "list",
  isOfSnapshot: true,
  questions: [],
  tasks: [{ holder: "server" as NodeId, questions: [], lists: [] }],
};

export function exchangeContract(name: string, open: () => Promise<ExchangePair>, wanted = REQUEST): void {
  describe(`the exchange over ${name}`, () => {
    let pair: ExchangePair | undefined;
    const start = async (handlers: Partial<ExchangeHandlers>): Promise<ExchangePair> => {
      pair = await open();
      pair.caller.start(refuseAll);
      pair.server.start({ ...refuseAll, ...handlers });
      return pair;
    };
    afterEach(async () => {
      await pair?.close();
      pair = undefined;
    });

    test.each([0, 1, 1024 * 1024, 1024 * 1024 + 1, 9_000_001])(
      "delivers a partial of %i bytes intact",
      async (length) => {
        const partial = pattern(length);
        const requested: unknown[] = [];
        const nodes = await start({
          onPull: (request, responder) => {
            requested.push(request);
            responder.partial(partial, { isFound: true });
            return () => undefined;
          },
        });
        const outcome = await pull(nodes, wanted);
        expect(outcome.kind === "partial" && sameBytes(outcome.partial, partial)).toBe(true);
        expect(requested).toEqual([wanted]);
      },
    );

    test.each([{ isFound: true }, { isFound: false }, { isFound: true, coveredBytes: 5_000_000_000 }])(
      "reports the origin of the partial: %o",
      async (origin) => {
        const nodes = await start({
          onPull: (_request, responder) => {
            responder.partial(pattern(10), origin);
            return () => undefined;
          },
        });
        expect(await pull(nodes, wanted)).toMatchObject({ origin });
      },
    );

    test.each([
      { kind: "value", inlineBytes: 5_000_000_000 },
      { kind: "slice", part: { bits: 10, prefix: 1023 }, partialDigest: "b1" },
      { kind: "slice", part: { bits: 0, prefix: 0 }, partialDigest: "" },
      { kind: "slice", part: { bits: 0, prefix: 0, only: [0, 1023], groups: [5, 2 ** 48 - 1] }, partialDigest: "b1" },
      { kind: "part", part: { bits: 3, prefix: 5 }, finished: FINISHED },
    ] as const)("transmits what is wanted of a vertex: %o", async (want) => {
      const requested: unknown[] = [];
      const nodes = await start({
        onPull: (request, responder) => {
          requested.push(request.want);
          responder.fail("failed", "nothing");
          return () => undefined;
        },
      });
      await new Promise<void>((done) => {
        const [onProgress, onPartial, onFailure] = [() => undefined, () => done(), () => done()];
        const request = { ...wanted, kind: "reduce", want } as const;
        nodes.caller.pull(nodes.member, request, { onProgress, onPartial, onFailure });
      });
      expect(requested).toEqual([want]);
    });

    test.each([true, false])("reports the locations of a vertex's partials, found: %o", async (isFound) => {
      const nodes = await start({
        onPull: (_request, responder) => {
          responder.places(PLACED, isFound);
          responder.partial(pattern(10), { isFound });
          return () => undefined;
        },
      });
      const outcomes: unknown[] = [];
      await new Promise<void>((done) => {
        nodes.caller.pull(nodes.member, wanted, {
          onProgress: () => undefined,
          onLocations: (...places) => {
            outcomes.push(places);
            done();
          },
          onPartial: () => outcomes.push("partial"),
          onFailure: (failure) => outcomes.push(failure),
        });
      });
      expect(outcomes).toEqual([[PLACED, isFound]]);
    });

    test("requests a preview only when one is wanted", async () => {
      const requested: unknown[] = [];
      const nodes = await start({
        onPull: (request, responder) => {
          requested.push(request.previewMs);
          responder.fail("failed", "nothing");
          return () => undefined;
        },
      });
      for (const request of [wanted, { ...wanted, previewMs: 700 }]) {
        await new Promise<void>((done) => {
          const [onProgress, onPartial, onFailure] = [() => undefined, () => done(), () => done()];
          nodes.caller.pull(nodes.member, request, { onProgress, onPartial, onFailure });
        });
      }
      expect(requested).toEqual([undefined, 700]);
    });

    test("reports progress before the outcome, and nothing after it", async () => {
      const seen: PullProgress[] = [];
      const nodes = await start({
        onPull: (_request, responder) => {
          responder.progress({ doneBytes: 10, queuedBytes: 5_000_000_000, isWaiting: true, activity: 7 });
          responder.progress({ doneBytes: 20, queuedBytes: 0, isWaiting: false, activity: 20 });
          responder.partial(pattern(10), { isFound: false });
          responder.progress({ doneBytes: 30, queuedBytes: 0, isWaiting: false, activity: 30 });
          responder.fail("failed", "too late");
          return () => undefined;
        },
      });
      const outcome = await pull(nodes, wanted, (progress) => seen.push(progress));
      expect(outcome.kind).toBe("partial");
      expect(seen).toEqual([
        { doneBytes: 10, queuedBytes: 5_000_000_000, isWaiting: true, activity: 7 },
        { doneBytes: 20, queuedBytes: 0, isWaiting: false, activity: 20 },
      ]);
    });

    test.each(["unknown-job", "not-holder", "declined", "input-changed", "failed"] as const)(
      "passes the failure %s on with its detail",
      async (failure) => {
        const nodes = await start({
          onPull: (_request, responder) => {
            responder.fail(failure, "because");
            return () => undefined;
          },
        });
        expect(await pull(nodes, wanted)).toEqual({ kind: "failure", failure, detail: "because" });
      },
    );

    test("notifies the serving node when the puller withdraws", async () => {
      let pulled: () => void = () => undefined;
      const started = new Promise<void>((resolve) => {
        pulled = resolve;
      });
      let withdrawn: () => void = () => undefined;
      const gone = new Promise<void>((resolve) => {
        withdrawn = resolve;
      });
      const nodes = await start({
        onPull: () => {
          pulled();
          return withdrawn;
        },
      });
      const outcomes: string[] = [];
      const cancel = nodes.caller.pull(nodes.member, wanted, {
        onProgress: () => outcomes.push("progress"),
        onPartial: () => outcomes.push("partial"),
        onFailure: (failure) => outcomes.push(failure),
      });
      await started;
      cancel();
      cancel();
      await gone;
      expect(outcomes).toEqual([]);
    });

    test("reports a pull as unreachable if the node dies during it", async () => {
      const nodes = await start({
        onPull: (_request, responder) => {
          responder.progress({ doneBytes: 1, queuedBytes: 1, isWaiting: false, activity: 1 });
          return () => undefined;
        },
      });
      const outcome = await new Promise<PullOutcome>((resolve) => {
        nodes.caller.pull(nodes.member, wanted, {
          onProgress: () => void nodes.kill(),
          onPartial: (partial, origin) => resolve({ kind: "partial", partial, origin }),
          onFailure: (failure, detail) => resolve({ kind: "failure", failure, detail }),
        });
      });
      expect(outcome).toMatchObject({ kind: "failure", failure: "unreachable" });
    });

    test("reports a stopped node as unreachable for every call", async () => {
      const nodes = await start({});
      await nodes.kill();
      expect(await pull(nodes, wanted)).toMatchObject({ kind: "failure", failure: "unreachable" });
      const { caller, member } = nodes;
      expect(await new Promise((done) => caller.replicate(member, pattern(10), done))).toBe("unreachable");
      expect(await new Promise((done) => caller.fetchRecord(member, JOB, done))).toBe("unreachable");
      expect(
        await new Promise((done) => caller.describe(member, { source: "web", glob: "*", detail: "versions" }, done)),
      ).toBe("unreachable");
    });

    test.each([0, 77, 3 * 1024 * 1024 + 5])(
      "replicates a record of %i bytes and reports whether it is durable",
      async (length) => {
        const record = pattern(length);
        const arrived: Uint8Array[] = [];
        const nodes = await start({
          onReplicate: (copy, done) => {
            arrived.push(copy);
            done(arrived.length === 1);
          },
        });
        const { caller, member } = nodes;
        expect(await new Promise((done) => caller.replicate(member, record, done))).toBe(true);
        expect(await new Promise((done) => caller.replicate(member, record, done))).toBe(false);
        expect(arrived.map((copy) => sameBytes(copy, record))).toEqual([true, true]);
      },
    );

    test("fetches a record, and distinguishes a missing record from an unresponsive node", async () => {
      const record = pattern(2 * 1024 * 1024);
      const nodes = await start({ onFetchRecord: (id, done) => done(id === JOB ? record : undefined) });
      const fetch = (id: JobId) =>
        new Promise<Uint8Array | string | undefined>((done) => nodes.caller.fetchRecord(nodes.member, id, done));
      const found = await fetch(JOB);
      expect(found instanceof Uint8Array && sameBytes(found, record)).toBe(true);
      expect(await fetch("ffffffffffffffffffff" as JobId)).toBeUndefined();
    });

    test("describes files with all their digests", async () => {
      const file = (path: string, leaves: number): FileDescription => ({
        path,
        size: leaves * 1024 * 1024,
        scanSize: leaves * 1024 * 1024 - 3,
        sealedSize: leaves * 1024 * 1024 - 4,
        mtimeMs: 1_700_000_000_123.25,
        format: "combined",
        leafDigests: Array.from({ length: leaves }, (_, leaf) => leaf.toString(16).padStart(32, "0") as Digest),
      });
      const locked = { ...file("locked.log", 0), problem: "cannot be opened" };
      const files = [file("empty.log", 0), locked, file("a b/ü.log", 1), file("large.log", 70_000)];
      const requested: string[] = [];
      const nodes = await start({
        onDescribe: ({ source, glob, detail }, done) => {
          requested.push(`${detail} of ${source}:${glob}`);
          done({ files });
        },
      });
      for (const detail of ["versions", "names"] as const) {
        const question = { source: "web", glob: "**/*.log", detail };
        expect(await new Promise((done) => nodes.caller.describe(nodes.member, question, done))).toEqual({ files });
      }
      expect(requested).toEqual(["versions of web:**/*.log", "names of web:**/*.log"]);
    });

    test("carries every note, failure, gap and watermark of a listing", async () => {
      const gaps = { count: 1, kinds: ["truncated"], fromMs: 1, latest: [{ fromMs: 1, toMs: 2, path: "a.log" }] };
      const listing: Listing = {
        files: [],
        notes: [{ text: "one" }, { text: "two" }, { text: "three", keptNode: "b" }],
        unreadable: [{ part: "kept logs", problem: "no access" }],
        gaps: [gaps, { ...gaps, count: 2 }, { ...gaps, keptNode: "b" }],
        watermarks: [{ keptNode: "b", timeMs: 0 }],
      };
      const { caller, member } = await start({ onDescribe: (_request, done) => done(listing) });
      const request = { source: "web", glob: "**", detail: "names" } as const;
      expect(await new Promise((done) => caller.describe(member, request, done))).toEqual(listing);
    });

    test("serves many concurrent pulls, each with its own response", async () => {
      const nodes = await start({
        onPull: (request, responder: PullResponder) => {
          responder.partial(new TextEncoder().encode(request.vertex), { isFound: false });
          return () => undefined;
        },
      });
      const vertices = Array.from({ length: 200 }, (_, index) => `r${index}.0.0`);
      const results = await Promise.all(
        vertices.map(
          (vertex) =>
            new Promise<string>((resolve) => {
              nodes.caller.pull(
                nodes.member,
                { ...wanted, vertex },
                {
                  onProgress: () => undefined,
                  onPartial: (partial) => resolve(new TextDecoder().decode(partial)),
                  onFailure: (failure) => resolve(failure),
                },
              );
            }),
        ),
      );
      expect(results).toEqual(vertices);
    });

    test("completes the other pulls when one is withdrawn", async () => {
      const nodes = await start({
        onPull: (request, responder) => {
          if (request.vertex !== "r1.0.0") responder.partial(pattern(7), { isFound: true });
          return () => undefined;
        },
      });
      const requestVertex = (vertex: string, onEnd: (outcome: string) => void) =>
        nodes.caller.pull(
          nodes.member,
          { ...wanted, vertex },
          {
            onProgress: () => undefined,
            onPartial: () => onEnd(vertex),
            onFailure: (failure) => onEnd(failure),
          },
        );
      const outcomes: string[] = [];
      const withdraw = requestVertex("r1.0.0", (outcome) => outcomes.push(outcome));
      await new Promise<void>((done) => {
        requestVertex("r2.0.0", (outcome) => {
          outcomes.push(outcome);
          withdraw();
          requestVertex("r3.0.0", (last) => {
            outcomes.push(last);
            done();
          });
        });
      });
      expect(outcomes).toEqual(["r2.0.0", "r3.0.0"]);
    });

    const ask = (nodes: ExchangePair, heartbeat = (): void => undefined) =>
      new Promise<HolderReply | "unreachable">((reply) => nodes.caller.ask(nodes.member, ASKED, { heartbeat, reply }));

    test("delivers the heartbeats and partials of a small query", async () => {
      const partials = [pattern(3_000_000), pattern(0), pattern(9)];
      const requested: HolderRequest[] = [];
      let finish = (): void => undefined;
      const nodes = await start({
        onAsk: (request, events) => {
          requested.push(request);
          finish = () => events.reply({ holders: [], scan: { partials, ruledOutBytes: 5e9, skippedBytes: 7 } });
          events.heartbeat();
          return () => undefined;
        },
      });
      const { scan } = (await ask(nodes, () => finish())) as HolderReply;
      expect(requested).toEqual([ASKED]);
      expect(scan).toMatchObject({ ruledOutBytes: 5e9, skippedBytes: 7 });
      const received = typeof scan === "string" ? [] : scan.partials;
      expect(received.map((partial, index) => sameBytes(partial, partials[index]))).toEqual([true, true, true]);
    });

    test.each(["unscanned", "too-large", "busy"] as const)("reports that a holder's scan is %s", async (scan) => {
      const nodes = await start({
        onAsk: (_request, events) => {
          events.reply({ holders: [], scan });
          return () => undefined;
        },
      });
      expect(await ask(nodes)).toEqual({ holders: [], scan });
    });

    test("stops the holder's work when a small query is withdrawn", async () => {
      let onStopped = (): void => undefined;
      const stopped = new Promise<string>((done) => {
        onStopped = () => done("stopped");
      });
      const nodes = await start({
        onAsk: (_request, events) => {
          events.heartbeat();
          return onStopped;
        },
      });
      const withdraw = nodes.caller.ask(nodes.member, ASKED, {
        heartbeat: () => queueMicrotask(() => withdraw()),
        reply: () => undefined,
      });
      expect(await stopped).toBe("stopped");
    });

    test("reports a holder that has stopped as unreachable", async () => {
      const nodes = await start({});
      await nodes.kill();
      expect(await ask(nodes)).toBe("unreachable");
    });
  });
}
