/** Collects the evidence for each firing alert once, within a deadline, so that slow queries cannot delay a notification. */

import { collectEvidence, type Evidence } from "../../../analysis/rules/alert-evidence.js";
import { evidenceFormatOf } from "../../../analysis/rules/rule-format.js";
import { inFormat, type RunRuleQuery } from "../../../analysis/rules/rule-query.js";
import { Cache } from "../../../base/cache.js";
import { CACHES } from "../../../base/cache-limits.js";
import { messageOf } from "../../../base/message-of.js";
import type { AlertRule } from "../../../job/alert-rule.js";
import type { AlertEvent } from "../../../job/alert-status.js";
import type { Clock } from "../../../ports/clock.js";
import type { Log } from "../../../ports/log.js";
import { Slots } from "./slots.js";

const DEADLINE_MS = 5_000;
/** When many alerts fire at once, their queries must leave room for searches. */
const MAX_QUERIES = 4;
/** An estimate, because the size is not known until the query has ended. */
const EVIDENCE_BYTES = 4_000;

export class EvidenceCache {
  readonly #clock: Clock;
  readonly #log: Log;
  readonly #slots = new Slots(MAX_QUERIES);
  /** By episode ID, oldest first. */
  readonly #cached = new Cache<string, Promise<Evidence>>({
    ...CACHES.alertEvidence,
    bytesOf: () => EVIDENCE_BYTES,
  });

  constructor(clock: Clock, log: Log) {
    this.#clock = clock;
    this.#log = log;
  }

  /** Never rejects. Returns what was found before the deadline. */
  async get(rule: AlertRule, event: AlertEvent, run: RunRuleQuery | undefined): Promise<Evidence> {
    const { id } = event.alert;
    if (event.state !== "firing") return {};
    if (!this.#cached.has(id) && run !== undefined) this.#cached.set(id, this.#collect(rule, event, run));
    return (await this.#cached.get(id)) ?? {};
  }

  async #collect(rule: AlertRule, event: AlertEvent, run: RunRuleQuery): Promise<Evidence> {
    let evidence: Evidence = {};
    const ended = new AbortController();
    const { signal } = ended;
    // Alerts take turns with each query, so all get their samples before any gets its finding.
    const runInTime: RunRuleQuery = (request) => this.#slots.run(() => run(request, signal), signal);
    const masked = inFormat(Object.assign(runInTime, { scope: run.scope }), evidenceFormatOf(rule));
    const collected = collectEvidence(rule, event, masked, (more) => {
      evidence = { ...evidence, ...more };
    });
    let cancel = (): void => undefined;
    const deadline = new Promise<void>((_, reject) => {
      cancel = this.#clock.setTimer(DEADLINE_MS, () => reject(new Error(`timed out after ${DEADLINE_MS / 1000} s`)));
    });
    await Promise.race([collected, deadline]).catch((error: unknown) => {
      this.#log.warn({ rule: rule.name, reason: messageOf(error) }, "A notification lacks some details");
    });
    ended.abort();
    cancel();
    return evidence;
  }
}
