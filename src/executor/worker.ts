/** A scanning thread: does one request after the other, synchronously, on its own kernels and memory. */

import { parentPort } from "node:worker_threads";
import { assert, unreachable } from "../base/assert.js";
import { formatByteSize } from "../base/byte-size.js";
import { tooLargeMessage } from "../cluster/job/result-codec.js";
import { answerAlso } from "../engine/finish/answer-also.js";
import { firstOfShare } from "../engine/finish/first-of-share.js";
import { isAnswered } from "../engine/finish/leaders.js";
import { sealFirstRows } from "../engine/finish/seal-first-rows.js";
import { isStepShared, stepOfShare } from "../engine/finish/step-of-share.js";
import { Kernels } from "../engine/kernels/kernels.js";
import type { PendingPartial } from "../engine/partial/seal-partial.js";
import type { MapPlan } from "../engine/plan.js";
import { SpillError } from "../engine/spill-space.js";
import type { VertexAccumulator } from "../engine/vertex-accumulator.js";
import { REHEARSAL, RESULT_TOO_LARGE, type SeenPiece } from "../ports/executor.js";
import type { PartialDraft } from "../ports/stored-partial.js";
import { resultMemoryBytes } from "../runtime/memory-size.js";
import { SpillFile } from "../runtime/spill-file.js";
import { lowerThreadPriority } from "../runtime/thread-priority.js";
import { type HeadTask, helpReadHeads } from "../sources/file-heads.js";
import { ChunkLedger } from "./chunk-ledger.js";
import { bytesOf } from "./chunks.js";
import { encodeAnswer } from "./encode-answer.js";
import { NoteWriter } from "./isolation/attempt-notes.js";
import { pieceOf } from "./isolation/piece.js";
import {
  isOperatingError,
  type ThreadReply,
  type ThreadRequest,
  type ThreadStart,
  threadRowsOf,
  transferError,
} from "./protocol.js";
import { quotaOf } from "./row-quota.js";
import { ChunkScanner, ThreadAccumulator } from "./scanning.js";
import { ThreadStepRooms } from "./step-rooms.js";
import { absorbAll, absorbPart, writePartial } from "./stored-partials.js";

const MIB = 1024 * 1024;

/** Each message wakes the event loop, which reports to others twice a second. */
const PROGRESS_MS = 50;

assert(parentPort !== null, "this module runs in a worker thread");
const port = parentPort;
let replies = port;
let outputBytes = Number.POSITIVE_INFINITY;
/** Memory of later stages and of results, which stays allocated until a garbage collection that may never come. */
let transientBytes = 0;
let usedBytes = (): number => 0;

port.on("message", function begin(message: HeadTask | ThreadStart) {
  if ("paths" in message) {
    helpReadHeads(message);
    return;
  }
  port.off("message", begin);
  const { kernels, memory, notes, yields, replies: otherPort } = message;
  if (otherPort !== undefined) replies = otherPort;
  if (yields === true) lowerThreadPriority();
  const space = new SpillFile(memory.directory, memory.wayOut);
  const accumulators = new ThreadAccumulator(Kernels.instantiate(kernels), { bytes: memory.bytes, space });
  const writer = notes === undefined ? undefined : new NoteWriter(notes);
  outputBytes = memory.outputBytes ?? outputBytes;
  usedBytes = () => accumulators.memoryBytes + transientBytes;
  port.on("message", (request: ThreadRequest) => {
    try {
      if (request.kind === "finish") finish(request, accumulators.begin(request.plan.map), { kernels, memory });
      else if (request.kind === "merge-share") mergeShare(request, accumulators.current, { kernels, memory });
      else if (request.kind === "answer-also") answerSome(request, accumulators.current, { kernels, memory });
      else serve(request, accumulators, writer);
    } catch (error) {
      // Anything else ends the thread: its pool starts another one, with fresh memory.
      if (!isOperatingError(error)) throw error;
      reply({ kind: "failed", task: request.task, error: transferError(error) });
    } finally {
      if (request.kind === "merge-share" || request.kind === "answer-also") port.close();
      // Others merge the groups of a helper, which are in shared memory, and what it spilled.
      if (request.kind === "answer-also") space.close();
      else if (request.kind !== "scan-shared" && request.kind !== "merge-share") space.clear();
    }
  });
});

function reply(message: ThreadReply, transfer: readonly ArrayBuffer[] = []): void {
  replies.postMessage({ ...message, usedBytes: usedBytes() }, transfer);
}

function serve(
  request: Exclude<ThreadRequest, { readonly kind: "finish" | "merge-share" | "answer-also" }>,
  accumulators: ThreadAccumulator,
  writer: NoteWriter | undefined,
): void {
  switch (request.kind) {
    case "scan":
      scan(request, accumulators.begin(request.map), writer);
      return;
    case "scan-shared":
      scanShared(request, accumulators.begin(request.map));
      return;
    case "merge": {
      const { task, map, partials, share, part, first, draft } = request;
      const accumulator = accumulators.begin(map);
      if (share === undefined) absorbPart(accumulator, partials, part);
      else absorbAll(accumulator, partials, share, true);
      if (first === undefined) replySealed(task, accumulator, map, draft);
      else if (part === undefined || isAnswered(first, accumulator, part)) {
        replyPartial(task, sealFirstRows(first, accumulator), [], request.maxBytes);
      } else {
        const message = "the answer has other groups than those that lead in the partials";
        reply({ kind: "failed", task, error: { name: "Error", message } });
      }
      return;
    }
    default:
      unreachable(request);
  }
}

type RequestOf<Kind extends ThreadRequest["kind"]> = Extract<ThreadRequest, { readonly kind: Kind }>;

function finish(
  { task, plan, partials, mostBytes }: RequestOf<"finish">,
  accumulator: VertexAccumulator,
  { kernels, memory }: Pick<ThreadStart, "kernels" | "memory">,
): void {
  absorbAll(accumulator, partials);
  const rooms = new ThreadStepRooms(kernels, { ...memory, bytes: memory.outputBytes ?? memory.bytes });
  try {
    const maxBytes = Math.min(mostBytes, resultMemoryBytes(outputBytes));
    const answer = encodeAnswer(plan, accumulator, () => rooms, maxBytes);
    transientBytes += rooms.usedBytes + (answer?.length ?? maxBytes);
    if (answer === undefined && maxBytes < mostBytes) throw outputTooLarge("the result", maxBytes);
    if (answer === undefined) {
      const error = { name: "ResultTooLarge", code: RESULT_TOO_LARGE, message: tooLargeMessage(mostBytes) };
      reply({ kind: "failed", task, error });
    } else {
      reply({ kind: "answer", task, answer }, ownBufferOf(answer));
    }
  } finally {
    rooms.close();
  }
}

function mergeShare(
  { task, plan, others, share }: RequestOf<"merge-share">,
  accumulator: VertexAccumulator,
  { kernels, memory }: Pick<ThreadStart, "kernels" | "memory">,
): void {
  if (!isStepShared(plan)) {
    reply({ kind: "share", task, ...firstOfShare(plan, accumulator, others, share) });
    return;
  }
  // A query with steps leaves as much memory to them as to its scan, half of it to the calling thread.
  const rooms = new ThreadStepRooms(kernels, { ...memory, bytes: Math.floor(memory.bytes / 2) });
  const { step, groups } = stepOfShare(plan, accumulator, others, share, () => rooms);
  reply({ kind: "step", task, groups, ...threadRowsOf(step) });
}

function answerSome(
  { task, plans, others }: RequestOf<"answer-also">,
  accumulator: VertexAccumulator,
  { kernels, memory }: Pick<ThreadStart, "kernels" | "memory">,
): void {
  for (const block of others) accumulator.absorbRows(block);
  const rooms = new ThreadStepRooms(kernels, memory);
  try {
    reply({ kind: "also", task, answers: answerAlso(plans, accumulator, () => rooms) });
  } finally {
    rooms.close();
  }
}

function scan(
  { task, work, map, chunks, ledger, passedOver, draft }: RequestOf<"scan">,
  accumulator: VertexAccumulator,
  writer: NoteWriter | undefined,
): void {
  if (passedOver !== undefined) accumulator.addCounters(passedOver.counters, passedOver.coverageBytes);
  const notes = work === REHEARSAL ? undefined : writer;
  const seen: SeenPiece[] = [];
  const scanner = new ChunkScanner(accumulator, new ChunkLedger(ledger), 0);
  let finishedBytes = 0;
  let toldAtMs = performance.now();
  const tell = (doneBytes: number): void => {
    if (performance.now() - toldAtMs < PROGRESS_MS) return;
    toldAtMs = performance.now();
    reply({ kind: "progress", task, doneBytes });
  };
  try {
    scanner.scan(chunks, undefined, {
      onBegin: (chunk) => notes?.begin(pieceOf(work, chunk)),
      onProgress: (_chunk, doneBytes) => tell(finishedBytes + doneBytes),
      onDone: (chunk) => {
        finishedBytes += chunk.end - chunk.start;
      },
      onSeen: ({ fileIndex, start, end }, sight) => seen.push({ fileIndex, start, end, ...sight }),
    });
  } finally {
    scanner.close();
    notes?.end();
  }
  replySealed(task, accumulator, map, draft, seen);
}

function replySealed(
  task: number,
  accumulator: VertexAccumulator,
  map: MapPlan,
  draft: PartialDraft | undefined,
  seen: readonly SeenPiece[] = [],
): void {
  const pending = accumulator.beginSeal();
  const written = draft === undefined ? undefined : writePartial(pending, accumulator, map, draft);
  if (written === undefined) replyPartial(task, pending, seen);
  else reply({ kind: "partial", task, partial: written, seen });
}

function replyPartial(
  task: number,
  pending: Pick<PendingPartial, "bytes" | "toBytes">,
  seen: readonly SeenPiece[],
  maxBytes = outputBytes,
): void {
  if (pending.bytes > maxBytes) throw outputTooLarge("an intermediate result", maxBytes);
  const partial = pending.toBytes();
  reply({ kind: "partial", task, partial, seen }, ownBufferOf(partial));
}

const outputTooLarge = (what: string, maxBytes: number): SpillError =>
  new SpillError(
    "memory",
    `${what} is larger than ${formatByteSize(maxBytes)}, the most that fits in this node's memory budget: add LIMIT, narrow the query, or raise --memory`,
  );

/** What is handed over instead of being copied. */
const ownBufferOf = ({ buffer }: Uint8Array): readonly ArrayBuffer[] => (buffer instanceof ArrayBuffer ? [buffer] : []);

function scanShared(request: RequestOf<"scan-shared">, accumulator: VertexAccumulator): void {
  const ledger = new ChunkLedger(request.ledger);
  const scanner = new ChunkScanner(accumulator, ledger, request.thread, undefined, request.output);
  let unreportedBytes = 0;
  try {
    scanner.scan(request.chunks, quotaOf(request.map, request.quota), {
      onDone: (chunk) => {
        unreportedBytes += bytesOf(chunk);
        const wholeMib = Math.floor(unreportedBytes / MIB);
        ledger.addScannedMib(wholeMib);
        unreportedBytes -= wholeMib * MIB;
      },
    });
  } finally {
    scanner.close();
  }
  const { counters, coverageBytes, firstUnparsed } = accumulator;
  const rows = threadRowsOf(accumulator);
  const groups = accumulator.groupCount;
  reply({ kind: "rows", task: request.task, ...rows, groups, counters, coverageBytes, firstUnparsed });
  ledger.noteAnswer(request.thread);
}
