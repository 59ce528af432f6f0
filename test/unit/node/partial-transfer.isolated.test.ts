import { mkdirSync, readdirSync, readFileSync, utimesSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { setImmediate } from "node:timers/promises";
import { crc32 } from "node:zlib";
import { afterEach, beforeEach, describe, expect, test, vi } from "vitest";
import type { VertexKey } from "../../../src/base/ids.js";
import { GrpcExchange } from "../../../src/node/adapters/grpc/peers/exchange.js";
import { StreamResponder } from "../../../src/node/adapters/grpc/peers/pull-responder.js";
import { WINDOW_CHUNKS } from "../../../src/node/adapters/grpc/peers/send-window.js";
import { openGrpcServer } from "../../../src/node/adapters/grpc/services/server.js";
import { openLmdbStore, type StoreOptions } from "../../../src/node/adapters/lmdb/store.js";
import { VertexValues } from "../../../src/node/driver/vertex-values.js";
import type { PullEvents, PullRequest } from "../../../src/ports/exchange.js";
import type { PartialSource, StoredPartial } from "../../../src/ports/stored-partial.js";
import { randomKey, useDataKey } from "../../../src/runtime/encryption.js";
import { readSealedFile, SealedFileWriter } from "../../../src/runtime/sealed-file.js";
import { FRAME_BYTES } from "../../../src/wire/frames.js";
import { removeDirectory, temporaryDirectory } from "../../support/directories.js";
import { memberAt, pattern, REQUEST, refuseAll, SLICE_REQUEST, sameBytes } from "../../support/exchange-pair.js";
import { manifestOf } from "../cluster/cluster-cores.js";

const KEY = "vertex" as VertexKey;
const PARTIAL = pattern(2 * FRAME_BYTES + 1000);
const NOTHING_MISSING = { manifest: manifestOf([1]), ranges: [] };

let directory = "";
const closers: (() => unknown)[] = [];
beforeEach(() => {
  directory = temporaryDirectory("transfer");
});
afterEach(async () => {
  for (const close of closers.splice(0)) await close();
  useDataKey(undefined);
  removeDirectory(directory);
});

function sealedFile(path: string): StoredPartial {
  const writer = new SealedFileWriter(KEY, path);
  writer.write(PARTIAL);
  writer.finish(crc32(PARTIAL));
  return { key: KEY, path, bytes: PARTIAL.length };
}

async function openNode(name: string, options: StoreOptions = {}) {
  mkdirSync(join(directory, name));
  const { store } = await openLmdbStore(join(directory, name), options);
  closers.push(() => store.close());
  const files = join(directory, name, "vertices");
  return { store, values: new VertexValues(store, true), files, fileNames: () => readdirSync(files) };
}

/** Connects a node that has the partial in a file to a node that pulls it. */
async function openPair(request: PullRequest) {
  const [sender, receiver] = [await openNode("sender"), await openNode("receiver", { vertexQuotaBytes: FRAME_BYTES })];
  sender.store.files?.keep(sealedFile(join(sender.files, "written")));
  sender.store.files?.release(KEY);
  const [client, server] = [new GrpcExchange(), new GrpcExchange()];
  const listener = await openGrpcServer("127.0.0.1:0", server.server);
  closers.push(
    () => client.close(),
    () => listener.stop(0),
  );
  server.start({
    ...refuseAll,
    onPull: (_request, responder) => {
      sender.values.send(KEY, responder, { isFound: true });
      return () => undefined;
    },
  });
  const start = (events: PullEvents) => client.pull(memberAt(listener.address), request, events);
  const pull = (newDraft = receiver.values.newDraft) =>
    new Promise<PartialSource>((onPartial, reject) => {
      start({ newDraft, onPartial, onProgress: () => undefined, onFailure: (...why) => reject(new Error(why.join())) });
    });
  return { sender, receiver, start, pull };
}

describe.each([
  { name: "A large partial", request: REQUEST, isEncrypted: false },
  { name: "A large partial on a shared call, between encrypted stores", request: SLICE_REQUEST, isEncrypted: true },
])("$name", ({ request, isEncrypted }) => {
  beforeEach(() => useDataKey(isEncrypted ? randomKey() : undefined));

  test("goes from file to file, even if it exceeds the cache size, and the copy is deleted after its last use", async () => {
    const { sender, receiver, pull } = await openPair(request);
    const loaded = vi.spyOn(sender.store, "getVertex");
    receiver.values.receive(KEY, await pull(), NOTHING_MISSING);
    const loan = receiver.values.borrow([KEY]);
    receiver.values.forget(KEY);
    expect([loaded.mock.calls.length, loan.memoryBytes, loan.bytes]).toEqual([0, 0, PARTIAL.length]);
    const { key, path, isReceived } = loan.sources[0] as StoredPartial;
    expect([isReceived, sameBytes(readSealedFile(key, path) ?? Buffer.of(), PARTIAL)]).toEqual([true, true]);
    expect(readFileSync(path).includes(Buffer.from(PARTIAL.subarray(0, 64)))).toBe(!isEncrypted);
    loan.release();
    expect([receiver.fileNames(), receiver.values.has(KEY)]).toEqual([[], false]);
  });

  test.each([
    ["no space", 0, {}],
    ["space for only a part", 1.5 * FRAME_BYTES, {}],
    ["a disk that fails", Number.POSITIVE_INFINITY, { path: "/dev/null/draft" }],
  ])("arrives in memory with %s", async (_name, spaceBytes, change) => {
    const { receiver, pull } = await openPair(request);
    let freeBytes = spaceBytes;
    const reserve = (bytes: number): boolean => {
      freeBytes -= bytes;
      return freeBytes >= 0;
    };
    const partial = await pull(() => {
      const draft = receiver.values.newDraft();
      return draft && { ...draft, reserve, ...change };
    });
    expect(partial instanceof Uint8Array && sameBytes(partial, PARTIAL)).toBe(true);
    expect(receiver.fileNames()).toEqual([]);
  });

  test("whose file is damaged fails the pull, and neither node keeps a file", async () => {
    const { sender, receiver, pull } = await openPair(request);
    const path = join(sender.files, KEY);
    writeFileSync(path, readFileSync(path).fill("damage", 1.5 * FRAME_BYTES, 1.5 * FRAME_BYTES + 6));
    utimesSync(path, 0, 0);
    await expect(pull()).rejects.toThrow("failed,the partial's file is missing or damaged");
    expect([sender.values.has(KEY), sender.fileNames(), receiver.fileNames()]).toEqual([false, [], []]);
  });

  test("leaves no file if the pull is canceled halfway", async () => {
    const { receiver, start } = await openPair(request);
    const filesHalfway = await new Promise<number>((resolve, reject) => {
      const onProgress = (): void => {
        resolve(receiver.fileNames().length);
        cancel();
      };
      const cancel = start({ newDraft: receiver.values.newDraft, onProgress, onPartial: reject, onFailure: reject });
    });
    expect([filesHalfway, receiver.fileNames()]).toEqual([1, []]);
  });
});

test("Concurrent pulls share the free disk space", async () => {
  vi.useFakeTimers({ toFake: ["performance"] });
  closers.push(() => vi.useRealTimers());
  const { values } = await openNode("node", { disk: () => ({ freeBytes: 5 * FRAME_BYTES, totalBytes: 0 }) });
  const drafts = [values.newDraft(), values.newDraft(), values.newDraft()];
  expect(drafts.map((draft) => draft?.reserve(2 * FRAME_BYTES))).toEqual([true, true, false]);
});

test("A peer that stops reading holds only a few chunks, however many files it pulls, and delays no other peer", async () => {
  const file = sealedFile(join(directory, "written"));
  const unwritten: string[] = [];
  const serve = (peer: string): StreamResponder => {
    const write = (): boolean => unwritten.push(peer) > 0;
    const sink = {
      peer,
      chunkBytes: FRAME_BYTES,
      write,
      progress: vi.fn(),
      once: vi.fn(),
      isOpen: () => true,
      end: vi.fn(),
    };
    const responder = new StreamResponder(sink);
    responder.partial(file, { isFound: true });
    closers.push(() => responder.close());
    return responder;
  };
  const [first] = Array.from({ length: 50 }, () => serve("frozen"));
  serve("other");
  await setImmediate();
  expect(unwritten.splice(0)).toEqual([...Array<string>(WINDOW_CHUNKS).fill("frozen"), "other"]);
  first?.close();
  await setImmediate();
  expect(unwritten).toEqual(["frozen"]);
});
