/** Runs one random history of two logs against the keeper, and compares every query with the ledger. */

import { DAY_MS, HOUR_MS } from "../../../src/base/time-units.js";
import type { TextParser } from "../../../src/keep/streams/keeper-ports.js";
import { loadZstd } from "../../../src/sources/kept/zstd-codec.js";
import { RandomStream } from "../../support/random-stream.js";
import { type Entry, Ledger } from "./ledger.js";
import { type Calls, LogHistory } from "./log-history.js";
import { AGE_MS, DELAY_MS, SimulatedKeeper } from "./simulated-keeper.js";
import { toyParser } from "./simulated-ports.js";

const STEPS = 12;
const FAULTS = [
  "crash",
  "downtime",
  "stall",
  "full disk",
  "outage",
  "clock",
  "merge",
  "expiry",
  "forget",
  "damage",
  "new machine",
] as const;

let parser: TextParser | undefined;

/** Returns the violation, followed by the history, or undefined if there is none. */
export async function simulateKeeper(seed: number, pollsQuickly = false): Promise<string | undefined> {
  await loadZstd();
  parser ??= await toyParser();
  const simulation = new KeeperSimulation(seed, parser, pollsQuickly);
  return await simulation.run().then(
    () => undefined,
    (error: Error) => `seed ${seed}: ${error.message}\n  ${simulation.trace.join("; ")}`,
  );
}

function refuse(violation: string | undefined): void {
  if (violation !== undefined) throw new Error(violation);
}

class KeeperSimulation {
  readonly trace: string[] = [];
  readonly #random: RandomStream;
  readonly #ledger = new Ledger();
  readonly #node: SimulatedKeeper;
  readonly #logs: readonly LogHistory[];
  /** The records that were forgotten while a file had them. The segments must never answer with them. */
  #forgotten: Entry[] = [];
  #hasFaults = false;

  constructor(seed: number, toy: TextParser, pollsQuickly: boolean) {
    this.#random = new RandomStream(seed, "schedule");
    this.#node = new SimulatedKeeper(toy, this.#random.chance(0.4));
    if (pollsQuickly) this.#node.disk.reportChanges();
    this.#logs = ["a", "b"].map(
      (team) => new LogHistory(team, this.#node.disk, this.#ledger, new RandomStream(seed, team)),
    );
    this.trace.push(...this.#logs.map(({ team, style, bannerLines }) => `${team} is ${style} with ${bannerLines}`));
  }

  async run(): Promise<void> {
    const [node, random] = [this.#node, this.#random];
    const faultRate = random.pick([0, 0.1, 0.3]);
    await node.start();
    for (let step = 0; step < STEPS; step += 1) {
      if (random.chance(faultRate)) await this.#fail(random.pick(FAULTS));
      else await this.#operate(random.chance(0.3));
      if (random.chance(0.3)) await this.#query()();
      await this.#settle();
      if (random.chance(0.15)) await this.#wait(12_000);
    }
    await this.#wait(DELAY_MS);
    this.trace.push("stand-in");
    for (const entry of this.#forgotten) entry.fate = "erased";
    refuse(this.#ledger.expect()(await node.standIn()));
    for (const log of this.#logs) Array.from(log.deleteAll());
    await this.#query()();
    await this.#wait(9_000);
    if ([...node.disk.opened.values()].some((inode) => ![...node.disk.names.values()].includes(inode)))
      refuse("a deleted file stays open");
    this.#hasFaults = true;
    await node.start();
    await this.#query()();
    refuse(node.warnings.find((warning) => warning.includes("cannot be read")));
  }

  /** Two polls see a file even if one listing misses it. */
  async #settle(): Promise<void> {
    await this.#node.run(200);
    await this.#node.run(200);
  }

  #wait(durationMs: number): Promise<void> {
    this.trace.push(`wait ${durationMs}`);
    return this.#node.run(durationMs);
  }

  #nextCalls(): Calls {
    const log = this.#logs[Number(this.#random.chance(0.25))] as LogHistory;
    const [name, calls] = log.next();
    this.trace.push(`${log.team} ${name}`);
    return calls;
  }

  /** Interleaves an operation with the keeper's system calls, and with a query that has listed the files before it. */
  async #operate(spansQuery: boolean): Promise<void> {
    const [node, random] = [this.#node, this.#random];
    let finishQuery = spansQuery ? this.#query() : undefined;
    const calls = this.#nextCalls();
    const [pollRate, raceRate] = [random.pick([0, 0.3, 0.8]), random.pick([0, 0.1])];
    const call = (): boolean => {
      node.nowMs += 3;
      return calls.next().done !== true;
    };
    node.disk.onCall = () => void (random.chance(raceRate) && call());
    while (call()) {
      if (random.chance(pollRate)) await node.run(200);
      if (finishQuery === undefined || !random.chance(0.2)) continue;
      await finishQuery();
      finishQuery = undefined;
    }
    node.disk.onCall = () => undefined;
    await finishQuery?.();
  }

  #query(): () => Promise<void> {
    const team = this.#random.pick(["all", "a", "b"]).replace("all", "") || undefined;
    const [check, finish] = [this.#ledger.expect(team), this.#node.list(team)];
    this.trace.push("list");
    return async () => {
      const { keeper } = this.#node;
      if (keeper === undefined) return;
      this.trace.push("query");
      const answer = await finish(keeper);
      refuse(check(answer));
      const isCalm =
        !this.#hasFaults &&
        !this.#node.disk.hasMissedFile &&
        !this.#logs.some(({ hasDoubts, style }) => hasDoubts || style === "rerun");
      const [note] = [...answer.notes, ...answer.gaps];
      if (isCalm && note !== undefined) refuse(`false alarm: ${JSON.stringify(note)}`);
    };
  }

  /** Runs operations that the keeper may not see, or may not commit. */
  async #unwatched(work: () => Promise<void> | void): Promise<void> {
    const wallMs = this.#node.disk.wallMs();
    for (const entry of this.#ledger.entries) {
      if (entry.fate === "safe" && entry.wallMs > wallMs - 2 * DELAY_MS - 3_000) entry.fate = "exposed";
    }
    for (const log of this.#logs) log.isWatched = false;
    await work();
    for (const log of this.#logs) log.isWatched = true;
  }

  #operateAlone(): void {
    for (let count = this.#random.integer(0, 3); count > 0; count -= 1) {
      this.#node.nowMs += 4_000;
      for (const _call of this.#nextCalls()) this.#node.nowMs += 3;
    }
  }

  async #fail(fault: (typeof FAULTS)[number]): Promise<void> {
    const [node, random] = [this.#node, this.#random];
    this.trace.push(fault.toUpperCase());
    this.#hasFaults = true;
    if (fault === "crash") node.callsLeft = random.integer(0, 4);
    if (fault === "full disk") node.isDiskFull = true;
    if (fault === "crash" || fault === "full disk")
      await this.#unwatched(() => this.#operate(false).then(() => node.run(DELAY_MS)));
    if (fault === "downtime" || fault === "stall") await this.#unwatched(() => this.#operateAlone());
    if (fault === "crash" || fault === "downtime") await node.start();
    if (fault === "forget") await this.#forget();
    if (fault === "damage" && !node.hasBucket) await this.#damageSegment();
    if (fault === "clock" || fault === "merge" || fault === "expiry") await this.#passTime(fault);
    if ((fault === "outage" || fault === "new machine") && node.hasBucket) {
      await node.run(2 * DELAY_MS);
      node.isBucketDown = fault === "outage" || random.chance(0.5);
      if (fault === "new machine") {
        for (const objects of [node.objects.local, node.objects.footers]) objects.clear();
        await node.start();
      } else await this.#operate(false);
      await node.run(DELAY_MS);
    }
    [node.isDiskFull, node.isBucketDown] = [false, false];
    await node.run(DELAY_MS);
  }

  async #passTime(how: "clock" | "merge" | "expiry"): Promise<void> {
    const node = this.#node;
    const jumpMs = how === "clock" ? this.#random.pick([365 * DAY_MS, -HOUR_MS]) : 0;
    await node.run(DELAY_MS);
    // What was forgotten is known only as long as the log is kept.
    if (how === "expiry") this.#forgotten = [];
    node.offsetMs += jumpMs;
    node.nowMs += { clock: 60_000, merge: 2 * HOUR_MS, expiry: AGE_MS + HOUR_MS }[how];
    for (const entry of how === "expiry" ? this.#ledger.entries : [])
      if (entry.fate !== "erased") entry.fate = "optional";
    await this.#settle();
    if (this.#random.chance(0.3)) await node.start();
    node.offsetMs -= jumpMs;
  }

  async #forget(): Promise<void> {
    const { keeper } = this.#node;
    const chosen = this.#ledger.entries.filter(
      ({ line, fate }) => fate !== "erased" && line.includes("INFO") && this.#random.chance(0.4),
    );
    if (keeper !== undefined) refuse((await this.#node.forget(keeper, new Set(chosen.map(({ line }) => line))))[0]);
    const onDisk = new Set(this.#logs.flatMap((log) => [...log.onDisk]));
    this.#forgotten.push(...chosen.filter(({ fate }) => fate === "safe"));
    for (const entry of chosen) entry.fate = onDisk.has(entry) ? "optional" : "erased";
  }

  /** The node runs without its newest segment for a while, and an admin then restores it. */
  async #damageSegment(): Promise<void> {
    const node = this.#node;
    await node.keeper?.commitNow();
    const [name, bytes] = [...node.objects.local].at(-1) ?? [];
    if (name === undefined || bytes === undefined) return;
    node.objects.local.set(name, bytes.subarray(0, -3));
    await node.start();
    await node.run(2 * DELAY_MS);
    node.objects.local.set(name, bytes);
    await node.start();
  }
}
