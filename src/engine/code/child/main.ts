/**
 * The child process that runs user code; see `code-protocol.ts`. It blocks on its channel and never returns to the event loop,
 * so timers and promises never run. It exits when the channel closes.
 */

import { readSync, writeSync } from "node:fs";
import { format } from "node:util";
import { CHANNEL, FRAME_HEADER_BYTES, frameHeader, MESSAGE_BYTES, REPLY, REQUEST } from "../code-protocol.js";
import { decodeValue, encodeValue } from "../value-codec.js";
import { Combiner } from "./combiner.js";
import { keyOrder } from "./keys.js";
import { LoadedJob } from "./loaded-job.js";
import { RowCursor } from "./row-cursor.js";

function read(length: number): Buffer {
  const bytes = Buffer.allocUnsafe(length);
  for (let done = 0; done < length; ) {
    const count = readSync(CHANNEL, bytes, done, length - done, null);
    if (count === 0) process.exit();
    done += count;
  }
  return bytes;
}

function write(kind: number, text = ""): void {
  const payload = Buffer.from(text);
  const frame = Buffer.concat([frameHeader(kind, payload.length), payload]);
  for (let done = 0; done < frame.length; ) done += writeSync(CHANNEL, frame, done);
}

let output = "";
let log = "";

/** A write can block, so it must happen while no timeout is running. */
function sendOutput(kind: number = REPLY.output, text = ""): void {
  if (log !== "") write(REPLY.log, log);
  if (output !== "") write(REPLY.output, output);
  if (output === "" || kind !== REPLY.output) write(kind, text);
  [output, log] = ["", ""];
}

// The standard console defers work to the event loop.
for (const method of ["debug", "log", "info", "warn", "error"] as const) {
  console[method] = (...values: unknown[]): void => {
    log += `${format(...values)}\n`;
  };
}

const job = new LoadedJob(sendOutput);
let combiner = new Combiner(job);

function emptyCombiner(): void {
  for (const line of combiner.drain()) {
    output += line;
    if (output.length >= MESSAGE_BYTES) sendOutput();
  }
}

function map(request: Buffer): void {
  const rows = new RowCursor(request);
  const mapRow = (): boolean => {
    if (!rows.advance()) return false;
    job.map(rows.row(), combiner.emit);
    return !combiner.isFull(rows.combinerBytes);
  };
  while (!rows.isDone) {
    job.repeat(mapRow, () => rows.place());
    combiner.noteInput(request.length);
    if (combiner.isFull(rows.combinerBytes)) emptyCombiner();
  }
}

function reduce(request: Buffer, isFinal: boolean): void {
  const fields = request.toString().replaceAll("\n", "\t\t").split("\t");
  let [at, key] = [0, ""];
  const reduceLine = (): boolean => {
    key = fields[at++] ?? "";
    if (key === "") return false;
    let value: unknown;
    // An empty field ends the line.
    for (let count = fields[at++]; count; count = fields[at++]) {
      const text = fields[at++] ?? "";
      for (let left = Number(count); left > 0; left -= 1) {
        value = value === undefined ? decodeValue(text) : job.reduce(value, decodeValue(text));
      }
    }
    if (!isFinal) output += `${key}\t${encodeValue(value)}\n`;
    else {
      const decoded = decodeValue(key);
      const order = keyOrder(decoded);
      const result = job.finalize(value, decoded);
      if (result !== undefined) output += `${order}\t${key}\t${encodeValue(result)}\n`;
    }
    return true;
  };
  job.repeat(reduceLine, () => `key ${key}`);
}

function handle(kind: number | undefined, request: Buffer): void {
  if (kind === REQUEST.load) output = JSON.stringify(job.load(JSON.parse(request.toString())));
  else if (kind === REQUEST.map) map(request);
  else if (kind !== REQUEST.flush) reduce(request, kind === REQUEST.finish);
  else {
    emptyCombiner();
    combiner = new Combiner(job);
  }
}

for (;;) {
  const header = read(FRAME_HEADER_BYTES);
  const request = read(header.readUInt32LE(0));
  try {
    handle(header[FRAME_HEADER_BYTES - 1], request);
    sendOutput(REPLY.done);
  } catch (error) {
    output = "";
    sendOutput(REPLY.failed, job.describe(error));
    process.exit();
  }
}
