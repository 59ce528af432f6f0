/**
 * Shows which nodes a query is waiting for. A terminal is updated every second; other streams get one line per change.
 */

import { safeText } from "../../base/safe-text.js";
import type { AbsentMember } from "../../job/absent-member.js";
import { monotonicMs } from "../../runtime/clock.js";
import type { OutputStream } from "./standard-streams.js";

const REDRAW_MS = 1_000;
const CLEAR_LINE = "\r\u001b[2K";

/** For example, `waiting for web-5 to restart: 4 s of at most 60 s`. `waitedMs` is the age of the node's report. */
export function waitingText(members: readonly AbsentMember[], waitedMs: number): string {
  const names = members.map(({ name }) => safeText(name)).join(", ");
  const seconds = (ms: number): number => Math.floor(ms / 1000);
  const absentMs = Math.max(0, ...members.map((member) => member.absentMs)) + waitedMs;
  const expected = members.flatMap(({ returnMs }) => returnMs ?? []);
  if (members.length === 0) return "waiting for missing nodes";
  if (expected.length < members.length) return `waiting for ${names}: no response for ${seconds(absentMs)} s`;
  return `waiting for ${names} to restart: ${seconds(absentMs)} s of at most ${seconds(Math.max(...expected))} s`;
}

/** For example, `waiting for web-5: 1 s of 2 s`, if `--wait` sets the limit. */
function limitedText(members: readonly AbsentMember[], waitedMs: number, waitMs: number): string {
  const names = members.length === 0 ? "missing nodes" : members.map(({ name }) => safeText(name)).join(", ");
  return `waiting for ${names}: ${Math.floor(waitedMs / 1000)} s of ${waitMs / 1000} s`;
}

export class WaitingNote {
  readonly #stream: OutputStream;
  readonly #waitMs: number | undefined;
  readonly #startMs = monotonicMs();
  #timer: NodeJS.Timeout | undefined;

  /** `waitMs` is the value of `--wait`. */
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

  clear(): void {
    if (this.#timer === undefined) return;
    clearInterval(this.#timer);
    this.#timer = undefined;
    this.#stream.write(CLEAR_LINE);
  }
}
