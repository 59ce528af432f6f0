/** Runs one schedule: submits its queries, injects and ends its faults, and then verifies the outcome of each query. */

import { join } from "node:path";
import { type Arena, SETTLE_MS } from "./arena.js";
import type { ChaosNode } from "./chaos-node.js";
import { ExpectedResults } from "./expected-results.js";
import type { FaultContext, Retirements } from "./fault.js";
import { LiveLog } from "./live-log.js";
import type { Oracle } from "./oracle.js";
import { runSearch, type SearchVerdict } from "./run-search.js";
import type { PlannedFault, PlannedQuery, Schedule, Trigger } from "./schedule.js";
import type { Search } from "./searches.js";
import { END_MS, SubmittedQuery } from "./submitted-query.js";
import { judge, type Verdict } from "./verdict.js";

export interface ScheduleReport {
  readonly seed: number;
  readonly isSecured: boolean;
  /** Kinds of the injected faults. */
  readonly faults: readonly string[];
  readonly verdicts: readonly Verdict["kind"][];
  readonly searches: readonly SearchVerdict["kind"][];
  /** The reason for each rejected submission. */
  readonly refusals: readonly string[];
  /** Time from the end of the last fault to the end of each job, on the paced clock. */
  readonly endMs: readonly number[];
  readonly settleMs: number;
  readonly violations: readonly string[];
}

/** Runs after each schedule, to verify that the cluster has recovered. */
const LAST_QUERY: Omit<PlannedQuery, "number" | "via"> = {
  atMs: 0,
  query: {
    source: "app",
    sql: "SELECT status, count(*) AS hits, sum(bytes) AS sent FROM {from} GROUP BY status",
    countsLines: true,
  },
  allowIncomplete: false,
  durability: 2,
  cancelAfterMs: undefined,
};

const LAST_SEARCH: Search = { source: "app", status: 200, minBytes: 0, wanted: "count" };
/** Once the views agree again, searches must be complete within this time. */
const RECOVERY_MS = 15_000;

/** Maximum time that a fault waits for its trigger. */
const TRIGGER_MS = 4_000;

export async function runSchedule(arena: Arena, oracle: Oracle, schedule: Schedule): Promise<ScheduleReport> {
  return await new ScheduleRun(arena, oracle, schedule).run();
}

class ScheduleRun {
  readonly #arena: Arena;
  readonly #schedule: Schedule;
  readonly #liveLog: LiveLog;
  readonly #expected: ExpectedResults;
  readonly #tracked: SubmittedQuery[];
  readonly #injected: string[] = [];
  readonly #violations: string[] = [];
  readonly #retirements: Retirements = new Map();
  readonly #searches: SearchVerdict["kind"][] = [];
  /** Set if all faults are firewalls. It has the functions that open them. */
  readonly #firewalls: (() => Promise<void>)[] | undefined;
  #lostDisks = 0;

  constructor(arena: Arena, oracle: Oracle, schedule: Schedule) {
    this.#arena = arena;
    this.#schedule = schedule;
    this.#firewalls = schedule.faults.every(({ fault }) => fault.isFirewall) ? [] : undefined;
    const path = join(arena.inputs.live, `live-${schedule.seed}.log`);
    this.#liveLog = new LiveLog(path, arena.inputs.liveSeed, () => performance.now());
    this.#expected = new ExpectedResults(oracle, arena.inputs, this.#liveLog, this.#retirements);
    this.#tracked = schedule.queries.map((planned) => this.#query(planned));
  }

  async run(): Promise<ScheduleReport> {
    const { clock } = this.#arena;
    const searching = this.#runSearches();
    await Promise.all([
      clock.sleep(this.#schedule.durationMs),
      ...this.#tracked.map((tracked) => this.#runQuery(tracked)),
      ...this.#schedule.faults.map((fault) => this.#injectFault(fault)),
    ]);
    if (this.#firewalls !== undefined) {
      await Promise.all([
        searching,
        ...this.#tracked.map((tracked) => tracked.followBehindFirewall(this.#nodeAt(tracked.planned.via))),
      ]);
      // The first searches have met an unknown block, and these meet a known one.
      await this.#runSearches();
      for (const open of this.#firewalls) await open();
    }
    await this.#startAll();
    const healedAtMs = clock.nowMs();
    const [settleMs, ...ends] = await Promise.all([
      this.#awaitViews(healedAtMs),
      ...this.#tracked.map((tracked) => this.#awaitEnd(tracked, healedAtMs)),
    ]);
    const verdicts: Verdict[] = [];
    for (const tracked of this.#tracked) verdicts.push(await this.#judge(tracked));
    await searching;
    // All nodes are back, so results must be complete from here on.
    this.#retirements.clear();
    await this.#runLastSearch(healedAtMs + settleMs + RECOVERY_MS);
    verdicts.push(await this.#runLastQuery());
    this.#checkUnexpectedExits();
    return {
      seed: this.#schedule.seed,
      isSecured: this.#arena.isSecured,
      faults: this.#injected,
      verdicts: verdicts.map(({ kind }) => kind),
      searches: this.#searches,
      refusals: this.#tracked.flatMap(({ refusals }) => refusals),
      endMs: ends.flatMap((ms) => ms ?? []),
      settleMs,
      violations: this.#violations,
    };
  }

  async #runSearches(): Promise<void> {
    const { clock } = this.#arena;
    await Promise.all(
      this.#schedule.searches.map(({ atMs, via, search }) => clock.sleep(atMs).then(() => this.#search(search, via))),
    );
  }

  async #runLastSearch(completeFromMs: number): Promise<void> {
    for (;;) {
      const faults = this.#arena.clock.nowMs() < completeFromMs ? this.#injected : [];
      const { kind } = await this.#search(LAST_SEARCH, this.#schedule.seed, faults);
      if (kind === "exact" || kind === "violation") return;
    }
  }

  async #search(search: Search, via: number, faults: readonly string[] = this.#injected): Promise<SearchVerdict> {
    const context = { arena: this.#arena, liveLog: this.#liveLog, retirements: this.#retirements, faults };
    const verdict = await runSearch(search, this.#nodeAt(via) ?? this.#arena.joiner, context);
    this.#searches.push(verdict.kind);
    if (verdict.kind === "violation") this.#violations.push(verdict.what);
    return verdict;
  }

  async #runLastQuery(): Promise<Verdict> {
    const last = this.#query({ ...LAST_QUERY, number: this.#tracked.length, via: this.#schedule.seed });
    await this.#awaitEnd(last, this.#arena.clock.nowMs());
    return await this.#judge(last);
  }

  #query(planned: PlannedQuery): SubmittedQuery {
    return new SubmittedQuery(this.#arena, planned, `${this.#schedule.seed}/${planned.number}`, this.#liveLog.name);
  }

  #nodeAt(index: number): ChaosNode | undefined {
    const { nodes } = this.#arena;
    return nodes[index % nodes.length];
  }

  async #runQuery(tracked: SubmittedQuery): Promise<void> {
    const { atMs, via, cancelAfterMs } = tracked.planned;
    const { clock } = this.#arena;
    await clock.sleep(atMs);
    // Do not await the submission: a node that is down or frozen would block the schedule.
    const submitted = tracked.submit(this.#nodeAt(via));
    if (cancelAfterMs === undefined) return;
    if ((await Promise.race([submitted, clock.sleep(TRIGGER_MS)])) !== true) return;
    await clock.sleep(cancelAfterMs);
    await tracked.cancel(this.#nodeAt(via + 1));
  }

  async #injectFault({ trigger, durationMs, fault }: PlannedFault): Promise<void> {
    const { clock } = this.#arena;
    const context = await this.#contextOf(trigger);
    if (fault.losesDisk) this.#lostDisks += 1;
    this.#injected.push(fault.kind);
    for (const node of this.#arena.nodes) node.note(`${fault.kind}, ${fault.detail}, for ${durationMs} ms`);
    const end = await fault.begin(context);
    if (this.#firewalls !== undefined) {
      this.#firewalls.push(end);
      return;
    }
    await clock.sleep(durationMs);
    await end();
    for (const node of this.#arena.nodes) node.note(`end of ${fault.kind}, ${fault.detail}`);
  }

  async #contextOf(trigger: Trigger): Promise<FaultContext> {
    const { clock, nodes } = this.#arena;
    const [liveLog, retirements] = [this.#liveLog, this.#retirements];
    const context = { arena: this.#arena, liveLog, retirements, entryNode: undefined, root: undefined };
    if (trigger.kind === "time") {
      await clock.sleep(trigger.atMs);
      return context;
    }
    const tracked = this.#tracked[trigger.queryIndex];
    if (tracked === undefined) return context;
    await clock.sleep(tracked.planned.atMs);
    const entryNode = this.#nodeAt(tracked.planned.via);
    await clock.until(async () => (tracked.isAcknowledged ? true : undefined), TRIGGER_MS);
    if (trigger.kind === "acknowledged" || !tracked.isAcknowledged) return { ...context, entryNode };
    const root = await clock.until(async () => {
      const status = await tracked.status(this.#nodeAt(tracked.planned.via + 1));
      if (status === undefined || status.root === null || status.bytesDone === 0) return undefined;
      const members = await this.#arena
        .clientOf(nodes[0] ?? this.#arena.joiner)
        .members()
        .catch(() => []);
      const name = members.find(({ id }) => id === status.root)?.name;
      return nodes.find((node) => node.name === name);
    }, TRIGGER_MS);
    return { ...context, entryNode, root };
  }

  /** Resumes or restarts every node after the last fault. */
  async #startAll(): Promise<void> {
    for (const node of this.#arena.nodes) node.resume();
    const started = await Promise.all(this.#arena.nodes.map((node) => node.start()));
    for (const [index, isReady] of started.entries()) {
      const node = this.#arena.nodes[index];
      if (!isReady && (await node?.start()) !== true) this.#violations.push(`${node?.name} did not restart`);
    }
  }

  async #awaitViews(healedAtMs: number): Promise<number> {
    const unsettled = await this.#arena.unsettled();
    for (const what of unsettled) this.#violations.push(`${SETTLE_MS / 1000} s after the last fault ${what}`);
    return this.#arena.clock.nowMs() - healedAtMs;
  }

  /** Returns the paced time from the last fault to the end of the job. Records a violation if the job does not end. */
  async #awaitEnd(tracked: SubmittedQuery, healedAtMs: number): Promise<number | undefined> {
    const isAccepted = tracked.isAcknowledged || (await tracked.submitWithRetries());
    const status = isAccepted ? await tracked.end() : undefined;
    if (status !== undefined) return Math.max(0, this.#arena.clock.nowMs() - healedAtMs);
    const what = isAccepted
      ? `has no final state that all nodes agree on`
      : `was not accepted by any node (${tracked.refusals.at(-1)})`;
    // An acknowledgment with N replicas survives the loss of N - 1 disks.
    tracked.isLost = isAccepted && tracked.copies <= this.#lostDisks && (await this.#isUnknown(tracked));
    if (tracked.isLost) return undefined;
    const statusText = await tracked.describeStatus();
    this.#violations.push(`query ${tracked.planned.number} ${what} after ${END_MS / 1000} s: ${statusText}`);
    return undefined;
  }

  async #isUnknown(tracked: SubmittedQuery): Promise<boolean> {
    const statuses = await Promise.all(this.#arena.nodes.map((node) => tracked.status(node)));
    return statuses.every((status) => status === undefined);
  }

  async #judge(tracked: SubmittedQuery): Promise<Verdict> {
    const { allowIncomplete, query } = tracked.planned;
    const [one, other] = [this.#nodeAt(tracked.planned.via + 2), this.#nodeAt(tracked.planned.via + 4)];
    const violated = (what: string): Verdict => {
      this.#violations.push(`query ${tracked.planned.number} (job ${tracked.id}, ${query.sql}): ${what}`);
      return { kind: "violation", what };
    };
    for (const problem of tracked.problems) violated(problem);
    if (tracked.isLost) return { kind: "lost" };
    if (one === undefined || other === undefined) return violated("there is no node to query");
    try {
      const [end, again] = await Promise.all([tracked.result(one), tracked.result(other)]);
      if (end.text !== again.text || end.status.state !== again.status.state) {
        return violated(
          `${one.name} says ${end.status.state} ${end.text}; ${other.name} ${again.status.state} ${again.text}`,
        );
      }
      const verdict = await judge(end, {
        allowIncomplete,
        isCancelled: tracked.isCancelled,
        isChanged: query.source === "live" && this.#liveLog.isChangedBetween(tracked.submittedAtMs, performance.now()),
        isHolderRetired: query.source === "app" && this.#retirements.size > 0,
        isHolderAway: query.source === "app" && this.#injected.length > 0,
        whole: () => this.#expected.whole(tracked, end.text),
        without: (gap) => this.#expected.without(tracked, gap),
      });
      return verdict.kind === "violation" ? violated(verdict.what) : verdict;
    } catch (error) {
      return violated(error instanceof Error ? error.message : String(error));
    }
  }

  /** Records unexpected exits as violations, except for a node that refuses to start on a full disk. */
  #checkUnexpectedExits(): void {
    const hadFullDisk = this.#injected.includes("full disk");
    for (const node of [...this.#arena.nodes, this.#arena.joiner]) {
      for (const { code, lastLines } of node.takeUnexpectedExits()) {
        if (hadFullDisk && /ENOSPC|[Nn]o space left/.test(lastLines)) continue;
        this.#violations.push(`${node.name} exited unexpectedly (${code}):\n${lastLines}`);
      }
    }
  }
}
