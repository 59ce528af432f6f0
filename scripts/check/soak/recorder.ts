/** Collects what happens in a soak, and writes the evidence to its directory at once, so that an interrupted run keeps it. */

import { appendFileSync, mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { messageOf } from "../../../src/base/message-of.js";
import { AlertLedger } from "./alert-ledger.js";
import { refusalOf } from "./children/calls.js";
import { DoctorLedger } from "./doctor-ledger.js";
import { Ledger, MAX_REQUEST_MS, overlaps, type Period } from "./ledger.js";
import { type Check, clockText, type Finding, RESTRICTED, type Stage } from "./model.js";
import type { Overload } from "./overloads.js";
import { type Plan, STEADY_NODE } from "./plan.js";
import type { Reply, Request } from "./requests.js";
import type { Sample } from "./sampler.js";
import { TailLedger } from "./tail-ledger.js";

export const MAX_SEARCH_MS = 20_000;

export interface Attempt {
  readonly kind: "search" | "job" | "dashboard" | "doctor";
  readonly atMs: number;
  /** For an answered search, as the client process measured it. */
  readonly elapsedMs: number;
  /** Includes the delays of the load generator. */
  readonly generatorMs: number;
  /** Whether its time range has no end, so that it reads the live files. */
  readonly isOpenEnded: boolean;
  readonly inBucketOutage: boolean;
  readonly inOverload: boolean;
  /** Whether all nodes were stopped, for the upgrade or the rollback. */
  readonly inFullStop: boolean;
  readonly isAnswered: boolean;
  /** Whether the cluster said that it is too busy. */
  readonly isRefused: boolean;
  /** Answered without any finding. */
  readonly isGood: boolean;
  readonly isComplete: boolean;
  /** Whether its answer omits a node that had no fault. */
  readonly omitsHealthyNode: boolean;
  readonly rows: number;
}

export class Recorder {
  readonly ledger: Ledger;
  readonly tail = new TailLedger();
  readonly alerts: AlertLedger;
  readonly doctor: DoctorLedger;
  readonly attempts: Attempt[] = [];
  readonly findings: Finding[] = [];
  readonly samples: Sample[] = [];
  /** The periods of the surges and of the starvation, from the first additional search to the last answer. */
  readonly overloadPeriods: Period[] = [];
  readonly overloads: Overload[] = [];
  stage: Stage = "upgrade";
  readonly checks = new Map<Check, number>();
  readonly #directory: string;
  readonly #print: (line: string) => void;

  constructor(directory: string, { nodes, retentionMs, spacing }: Plan, print: (line: string) => void) {
    this.alerts = new AlertLedger(spacing);
    this.#directory = directory;
    this.#print = print;
    this.ledger = new Ledger(retentionMs);
    this.doctor = new DoctorLedger(nodes);
    mkdirSync(join(directory, "findings"));
  }

  /** Appends a line to `NAME.ndjson`. */
  append(name: string, value: object): void {
    appendFileSync(join(this.#directory, `${name}.ndjson`), `${JSON.stringify(value)}\n`);
  }

  event(text: string, isShown = true): void {
    this.append("events", { time: new Date(), text });
    if (isShown) this.#print(`${clockText(Date.now())} ${text.slice(0, 300)}`);
  }

  checked(check: Check, count = 1): void {
    this.checks.set(check, (this.checks.get(check) ?? 0) + count);
  }

  found({ evidence, ...finding }: Finding, context: object = {}, isShown = true): void {
    const file = `findings/${this.findings.push(finding)}.json`;
    const saved = { ...finding, ...context, outages: this.ledger.outages.slice(-3), evidence };
    writeFileSync(
      join(this.#directory, file),
      JSON.stringify(saved, (_, value: unknown) => (typeof value === "bigint" ? `${value}` : value), 1),
    );
    this.event(`${finding.kind} (${file}): ${finding.text}`, isShown);
  }

  /** Sends a request and judges its result. `settle` brings the ledger up to date. */
  async attempt(kind: Attempt["kind"], request: Request, settle: () => Promise<unknown>): Promise<void> {
    const atMs = Date.now();
    const timeout = sleep(MAX_REQUEST_MS, `timed out after ${MAX_REQUEST_MS / 1000} s`, { ref: false });
    let isRefused = false;
    const failed = (error: unknown): string => {
      isRefused = refusalOf(error) === "busy";
      return messageOf(error);
    };
    const outcome: Reply | string = await Promise.race([request.send().catch(failed), timeout]);
    const period = { fromMs: atMs, toMs: Date.now() };
    const generatorMs = period.toMs - atMs;
    await settle();
    const reply: Partial<Reply> = typeof outcome === "string" ? {} : outcome;
    const { parts = [], isComplete = false, elapsedMs = generatorMs, evidence } = reply;
    const findings = parts.flatMap(([selection, answer]) => this.ledger.judge(selection, answer, period));
    if (typeof outcome === "string") findings.push({ kind: "no answer", atMs, text: outcome });
    else if (kind === "search" && elapsedMs > MAX_SEARCH_MS)
      findings.push({ kind: "late answer", atMs, text: `${elapsedMs} ms` });
    const inBucketOutage = this.ledger.wasDown("bucket", period);
    const inOverload = this.overloadPeriods.some((overload) => overlaps(overload, period));
    const inFullStop = this.ledger.wasDown(STEADY_NODE, period);
    for (const finding of findings) {
      const context = { request: request.text, period, reply: evidence };
      this.found(
        { ...finding, text: `${kind}: ${finding.text}` },
        context,
        !(inBucketOutage || inOverload || inFullStop) || finding.kind !== "no answer",
      );
    }
    const rows = parts.flatMap(([, answer]) => answer.rows);
    // Other rows may come from a stand-in.
    if (isComplete && this.stage !== "rollback")
      this.checked("rows of the restricted node judged", rows.filter(({ node }) => node === RESTRICTED.name).length);
    if (rows.length > 0 && this.doctor.blocks.some(({ fromMs, toMs }) => fromMs <= atMs && atMs < toMs))
      this.checked("answers judged while a port was blocked");
    if (request.check !== undefined) this.checked(request.check, rows.length);
    const attempt = {
      kind,
      atMs,
      elapsedMs,
      generatorMs,
      isOpenEnded: parts.some(([{ untilMs }]) => !Number.isFinite(untilMs)),
      inBucketOutage,
      inOverload,
      inFullStop,
      isAnswered: typeof outcome !== "string",
      isRefused,
      isGood: findings.length === 0,
      isComplete,
      omitsHealthyNode: findings.some((finding) => finding.kind === "omitted healthy node"),
      rows: rows.length,
    };
    this.attempts.push(attempt);
    this.append("requests", { ...attempt, text: request.text });
  }
}
