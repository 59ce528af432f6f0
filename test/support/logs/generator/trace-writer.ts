/** Writes a Java application's log: one line per request, followed by a stack trace if the request failed. */

import type { ByteCanvas, Piece } from "./byte-canvas.js";
import { DAY_MS, type LineWriter, type LogEvent, writeTimeOfDay } from "./line-writer.js";

const THREADS = 16;
/** Chosen so that about a tenth of all lines belong to stack traces. */
const FRAMES = 48;

export class TraceWriter implements LineWriter {
  readonly #canvas: ByteCanvas;
  readonly #heads: Readonly<Record<"INFO" | "WARN" | "ERROR", Piece>>;
  readonly #trace: Piece;
  #day = Number.NaN;
  #date = "";
  headEnd = 0;
  requiredEnd = 0;

  constructor(canvas: ByteCanvas) {
    this.#canvas = canvas;
    this.#heads = {
      INFO: canvas.piece("] INFO  com.example.shop.web.RequestLog - "),
      WARN: canvas.piece("] WARN  com.example.shop.web.RequestLog - "),
      ERROR: canvas.piece("] ERROR com.example.shop.web.ErrorHandler - "),
    };
    const frames = Array.from(
      { length: FRAMES },
      (_, frame) => `\n\tat com.example.shop.service.Layer${frame}.call(Layer${frame}.java:${17 * (frame + 1)})`,
    );
    this.#trace = canvas.piece(`\njava.lang.IllegalStateException: no connection is free${frames.join("")}`);
  }

  write({ session, response, timeMs }: LogEvent): void {
    const canvas = this.#canvas;
    const day = Math.floor(timeMs / DAY_MS);
    if (day !== this.#day) {
      this.#day = day;
      this.#date = `${new Date(timeMs).toISOString().slice(0, 10)} `;
    }
    const dayMs = timeMs - day * DAY_MS;
    canvas.text(this.#date);
    this.headEnd = canvas.position;
    writeTimeOfDay(canvas, dayMs);
    canvas.byte(0x2c);
    canvas.padded(Math.floor(dayMs % 1000), 3);
    canvas.text(" [http-exec-");
    canvas.decimal(Math.floor(timeMs) % THREADS);
    canvas.copy(this.#heads[levelOf(response.status)]);
    this.requiredEnd = canvas.position;
    canvas.text(response.method);
    canvas.byte(0x20);
    canvas.copy(session.target);
    canvas.text(" answered ");
    canvas.padded(response.status, 3);
    canvas.text(" in ");
    canvas.decimal(response.durationMs);
    canvas.text(" ms");
    if (response.status >= 500) canvas.copy(this.#trace);
  }
}

function levelOf(status: number): "INFO" | "WARN" | "ERROR" {
  if (status >= 500) return "ERROR";
  return status >= 400 ? "WARN" : "INFO";
}
