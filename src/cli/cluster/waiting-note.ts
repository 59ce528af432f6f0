/** Says on stderr for whom a query waits: redrawn each second on a terminal, one line each time elsewhere. */

import { safeText } from "../../base/safe-text.js";
import type { AbsentMember } from "../../node/node-service.js";
import { monotonicMs } from "../../runtime/clock.js";
import type { OutputStream } from "../output/standard-streams.js";

const REDRAW_MS = 1_000;
const CLEAR_LINE = "\r\u001b[2K";

/** `waiting for web-5, which restarts: 4 s of at most 60 s`; `waitedMs` is how long ago the node said so. */
export function waitingText(members: readonly AbsentMember[], waitedMs: number): string {
  const names = members.map(({ name }) => safeText(name)).join(", ");
  const seconds = (ms: number): number => Math.floor(ms / 1000);
  const absentMs = Math.max(0, ...members.map((member) => member.absentMs)) + waitedMs;
  const expected = members.flatMap(({ returnMs }) => returnMs ?? []);
  if (members.length === 0) return "waiting for nodes that are missing";
  if (expected.length < members.length) return `waiting for ${names}: no answer for ${seconds(absentMs)} s`;
  const verb = members.length === 1 ? "restarts" : "restart";
  return `waiting for ${names}, which ${verb}: ${seconds(absentMs)} s of at most ${seconds(Math.max(...expected))} s`;
}

/** `waiting for web-5: 1 s of 2 s`, where `--wait` says how long. */
function limitedText(members: readonly AbsentMember[], waitedMs: number, waitMs: number): string {
  const names = members.length === 0 ? "nodes that are missing" : members.map(({ name }) => safeText(name)).join(", ");
  return `waiting for ${names}: ${Math.floor(waitedMs / 1000)} s of ${waitMs / 1000} s`;
}

export class WaitingNote {
  readonly #stream: OutputStream;
  readonly #waitMs: number | undefined;
  readonly #startMs = monotonicMs();
  #timer: NodeJS.Timeout | undefined;

  /** `waitMs`: what `--wait` says, if it was given. */
  constructor(stream: OutputStream, waitMs?: number) {
    this.#stream = stream;
    this.#waitMs = waitMs;
  }

  show(members: readonly AbsentMember[]): void {
    this.clear();
    const sinceMs = monotonicMs();
    const text = (): string =>
      this.#waitMs === undefined
        ? waitingText(members, monotonicMs() - sinceMs)
        : limitedText(members, monotonicMs() - this.#startMs, this.#waitMs);
    if (this.#stream.isTTY !== true) {
      this.#stream.write(`${text()}\n`);
      return;
    }
    const draw = (): void => {
      this.#stream.write(CLEAR_LINE + text());
    };
    draw();
    this.#timer = setInterval(draw, REDRAW_MS);
  }

  /** Takes the line off the terminal. */
  clear(): void {
    if (this.#timer === undefined) return;
    clearInterval(this.#timer);
    this.#timer = undefined;
    this.#stream.write(CLEAR_LINE);
  }
}
