/** Runs one history against the keeper, from a seed or from a script, and compares every query with the ledger. */

import { messageOf } from "../../../src/base/message-of.js";
import { DAY_MS, HOUR_MS } from "../../../src/base/time-units.js";
import type { GlobRule } from "../../../src/keep/glob-rules.js";
import type { TextParser } from "../../../src/keep/streams/keeper-ports.js";
import { loadZstd } from "../../../src/sources/kept/zstd-codec.js";
import { RandomStream } from "../../support/random-stream.js";
import { Ledger } from "./ledger.js";
import { type Calls, LogHistory } from "./log-history.js";
import { formatSteps, Script } from "./script.js";
import { AGE_MS, BUCKET_DOWN, DELAY_MS, SimulatedKeeper } from "./simulated-keeper.js";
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
];
/** The directory and the name of each log. */
const LOGS: Readonly<Record<string, readonly [string, string]>> = {
  a: ["a", "app"],
  b: ["b", "app"],
  c: ["a", "worker"],
};
/** The directories that can have files. `tmp` has only temporary ones. */
const TEAMS = ["a", "b", "tmp"];
/** The ages that the directory `b` and the files `*.part` may have instead of the week of their source. */
const AGES_MS: Readonly<Record<string, number>> = { off: 0, hour: HOUR_MS, year: 365 * DAY_MS };

let parser: TextParser | undefined;

export interface Violation {
  /** It starts with its kind, as in `lost: …`. */
  readonly message: string;
  /** The history up to the violation. */
  readonly script: string;
}

/** `history` is a seed, or the text of a script. */
export async function simulateKeeper(history: number | string): Promise<Violation | undefined> {
  await loadZstd();
  parser ??= await toyParser();
  const [seed, script] = typeof history === "number" ? [history, new Script()] : [0, new Script(history)];
  return await new KeeperSimulation(seed, script, parser).run().then(
    () => undefined,
    (error: unknown) => ({ message: messageOf(error), script: formatSteps(script.steps) }),
  );
}

function refuse(violation: string | undefined): void {
  if (violation !== undefined) throw new Error(violation);
}

class KeeperSimulation {
  readonly #seed: number;
  readonly #script: Script;
  readonly #random: RandomStream;
  readonly #ledger = new Ledger();
  readonly #node: SimulatedKeeper;
  readonly #logs = new Map<string, LogHistory>();

  constructor(seed: number, script: Script, toy: TextParser) {
    this.#seed = seed;
    this.#script = script;
    this.#random = new RandomStream(seed, "schedule");
    this.#node = new SimulatedKeeper(toy, false);
    this.#node.disk.onMissed = (path) => this.#ledger.alarms.allowGap(path.split("/")[0], this.#node.disk.wallMs());
  }

  async run(): Promise<void> {
    const node = this.#node;
    let isSettled = true;
    for (const action of this.#script.actions(this.#drawSteps())) {
      if (!isSettled && action !== "query") await this.#settle();
      if (action === "start") await this.#start();
      else if (action.startsWith("log ")) this.#addLog(action.slice("log ".length));
      else if (node.keeper === undefined) refuse(`invalid script: "${action}" precedes "start"`);
      else if (action === "query") await this.#query()();
      else if (action === "wait") await node.run(12_000);
      else if (FAULTS.includes(action)) await this.#fail(action);
      else await this.#operate(action);
      isSettled = /^(?:start|log|wait)/.test(action);
    }
    if (!isSettled) await this.#settle();
    await this.#finish();
  }

  *#drawSteps(): Generator<string> {
    const random = this.#random;
    yield* ["start", "log a", "log b"];
    if (random.chance(0.3)) yield "log c";
    const faultRate = random.pick([0, 0.1, 0.3]);
    for (let step = 0; step < STEPS; step += 1) {
      if (random.chance(faultRate)) yield random.pick(FAULTS);
      else {
        const listed = random.chance(0.3) ? `: listed=${random.pick(["all", "a", "b"])}` : "";
        yield this.#drawOperation() + listed;
      }
      // These matter most while a temporary file exists.
      const hasDraft = [...this.#logs.values()].some((log) => log.callsOf("replace") !== undefined);
      if (hasDraft && random.chance(0.3)) yield random.pick(["forget", "new machine", "wait", "wait"]);
      if (random.chance(0.3)) yield "query";
      if (random.chance(0.15)) yield "wait";
    }
  }

  #drawOperation(): string {
    const name = this.#random.chance(0.25) ? "b" : this.#logs.has("c") && this.#random.chance(0.4) ? "c" : "a";
    return `${name} ${this.#logs.get(name)?.drawOperation()}`;
  }

  *#drawOperations(count: number): Generator<string> {
    for (let index = 0; index < count; index += 1) yield this.#drawOperation();
  }

  #happens(name: string, probability: number): boolean {
    return this.#script.happens(name, () => this.#random.chance(probability));
  }

  async #start(): Promise<void> {
    this.#node.hasBucket = this.#happens("bucket", 0.4);
    if (this.#happens("quick-polls", 0.5)) this.#node.disk.reportChanges();
    const globsOf = (name: string, glob: string, choices: readonly string[]): readonly GlobRule[] => {
      const ageMs = AGES_MS[this.#script.text(name, "", () => this.#random.pick(choices))];
      return ageMs === undefined ? [] : [{ glob, ageMs, maxBytes: ageMs && 2 ** 30 }];
    };
    const own = globsOf("keep-b", "b/**", ["", "", "", "hour", "hour", "year", "year", "off"]);
    this.#node.globs = [...globsOf("keep-part", "**/*.part", ["", "", "hour", "year", "off"]), ...own];
    if (own[0]?.ageMs === 0) this.#ledger.offTeam = "b";
    await this.#node.start();
  }

  readonly #ageMsOf = (path: string): number =>
    this.#node.globs.find(({ glob }) => (glob === "b/**" ? path.startsWith("b") : path.endsWith(".part")))?.ageMs ??
    AGE_MS;

  #addLog(id: string): void {
    const [team, name] = LOGS[id] ?? [id, "app"];
    const parts = { disk: this.#node.disk, ledger: this.#ledger, script: this.#script };
    const log = new LogHistory({ id, team, name }, { ...parts, random: new RandomStream(this.#seed, id) });
    this.#logs.set(id, Object.assign(log, { allowsUnseenEdits: true }));
  }

  /** Every history ends with a stand-in's answer, the removal of all files, and a restart. */
  async #finish(): Promise<void> {
    const node = this.#node;
    for (const log of this.#logs.values()) log.allowsUnseenEdits = false;
    const drafts = [...this.#logs.values()].flatMap((log) => log.callsOf("replace") ?? []);
    for (const calls of drafts) Array.from(calls);
    if (drafts.length > 0) await this.#settle();
    await node.run(DELAY_MS);
    refuse(this.#ledger.expect()({ ...(await node.standIn()), lacksFiles: true }));
    for (const log of this.#logs.values()) Array.from(log.deleteAll());
    await this.#query("all")();
    await node.run(9_000);
    if ([...node.disk.opened.values()].some((inode) => ![...node.disk.names.values()].includes(inode)))
      refuse("leak: a deleted file stays open");
    this.#ledger.alarms.allowGap(undefined, node.disk.wallMs());
    await node.start();
    for (const team of ["a", "b"]) await this.#query(team)();
    refuse(this.#ledger.checkStored(await node.storedTexts()));
    refuse(node.warnings.find((warning) => warning.includes("cannot be read")));
  }

  /** Two polls see a file even if one listing misses it. */
  async #settle(): Promise<void> {
    await this.#node.run(200);
    await this.#node.run(200);
  }

  #callsOf(action: string): Calls {
    const [id = "", operation = ""] = action.split(" ");
    const calls = this.#logs.get(id)?.callsOf(operation);
    if (calls === undefined) throw new Error(`invalid script: "${action}" is not possible here`);
    return calls;
  }

  /** Interleaves an operation with the keeper's system calls, and with a query that has listed the files before it. */
  async #operate(action: string): Promise<void> {
    const [node, random, listed] = [this.#node, this.#random, this.#script.text("listed", "")];
    let finishQuery = listed === "" ? undefined : this.#query(listed);
    const calls = this.#callsOf(action);
    const [pollRate, raceRate] = [random.pick([0, 0.3, 0.8]), random.pick([0, 0.1])];
    const call = (): boolean => {
      node.nowMs += 3;
      return calls.next().done !== true;
    };
    node.disk.onCall = () => void (this.#happens("race", raceRate) && call());
    while (call()) {
      for (const log of this.#logs.values()) await node.run(log.takePause());
      if (this.#happens("poll", pollRate)) await node.run(200);
      if (finishQuery === undefined || !this.#happens("answer", 0.2)) continue;
      await finishQuery();
      finishQuery = undefined;
    }
    node.disk.onCall = () => undefined;
    await finishQuery?.();
  }

  /** Lists the files of a directory, or `all`. The result finishes the query. */
  #query(of = this.#script.text("of", "all", () => this.#random.pick(["all", "a", "b"]))): () => Promise<void> {
    const [node, team] = [this.#node, of === "all" ? undefined : of];
    const [check, finish] = [this.#ledger.expect(team), node.list(team)];
    return async () => {
      if (node.keeper === undefined) return;
      // During an outage, a query may fail, but must not be wrong.
      const answer = await finish(node.keeper).catch((error: unknown) => {
        if (messageOf(error) !== BUCKET_DOWN) throw error;
      });
      if (answer !== undefined) refuse(check(answer) ?? this.#ledger.alarms.check(answer, this.#ageMsOf));
    };
  }

  /** Runs operations that the keeper may not see, or may not commit. */
  async #unwatched(work: () => Promise<void> | void): Promise<void> {
    this.#ledger.expose(this.#node.disk.wallMs() - 2 * DELAY_MS - 3_000);
    for (const log of this.#logs.values()) log.isWatched = false;
    await work();
    for (const log of this.#logs.values()) log.isWatched = true;
  }

  #operateAlone(): void {
    for (const action of this.#script.actions(this.#drawOperations(this.#random.integer(0, 3)), true)) {
      this.#node.nowMs += 4_000;
      for (const _call of this.#callsOf(action)) this.#node.nowMs += 3;
    }
  }

  async #operateDuringFault(): Promise<void> {
    for (const action of this.#script.actions(this.#drawOperations(1), true)) await this.#operate(action);
    await this.#node.run(DELAY_MS);
  }

  async #fail(fault: string): Promise<void> {
    const [node, random] = [this.#node, this.#random];
    const isHarmless = fault === "outage" || fault === "forget";
    const hazard = isHarmless ? undefined : this.#ledger.alarms.allowGap(undefined, node.disk.wallMs(), Infinity);
    if (fault === "crash") node.callsLeft = this.#script.number("calls", 0, () => random.integer(0, 4));
    if (fault === "full disk") node.isDiskFull = true;
    if (fault === "crash" || fault === "full disk") await this.#unwatched(() => this.#operateDuringFault());
    if (fault === "downtime" || fault === "stall") await this.#unwatched(() => this.#operateAlone());
    if (fault === "crash" || fault === "downtime") await node.start();
    if (fault === "forget") await this.#forget();
    if (fault === "damage" && !node.hasBucket) await this.#damageSegment();
    if (fault === "clock" || fault === "merge" || fault === "expiry") await this.#passTime(fault);
    if (fault === "outage" && node.hasBucket) await this.#disconnectBucket();
    if (fault === "new machine" && node.hasBucket) await this.#replaceMachine();
    [node.isDiskFull, node.isBucketDown] = [false, false];
    await node.run(DELAY_MS);
    if (hazard !== undefined) hazard.toMs = node.disk.wallMs();
  }

  async #disconnectBucket(): Promise<void> {
    await this.#node.run(2 * DELAY_MS);
    this.#node.isBucketDown = true;
    await this.#operateDuringFault();
    if (!this.#happens("query", 0.7)) return;
    // Once the bucket is back, the comparisons must end before the next query.
    const ends = TEAMS.map((team) => this.#ledger.alarms.allowNote(team, "uncompared"));
    await this.#query()();
    for (const end of ends) end();
  }

  async #replaceMachine(): Promise<void> {
    const node = this.#node;
    await node.run(2 * DELAY_MS);
    node.isBucketDown = this.#happens("offline", 0.5);
    for (const objects of [node.objects.local, node.objects.footers]) objects.clear();
    await node.start();
    await node.run(DELAY_MS);
  }

  async #passTime(how: "clock" | "merge" | "expiry"): Promise<void> {
    const node = this.#node;
    const jumpMs = how !== "clock" ? 0 : this.#happens("ahead", 0.5) ? 365 * DAY_MS : -HOUR_MS;
    const passedMs = { clock: 60_000, merge: 2 * HOUR_MS, expiry: AGE_MS + HOUR_MS }[how];
    await node.run(DELAY_MS);
    for (const { team } of this.#logs.values())
      if (passedMs > this.#ageMsOf(team)) this.#ledger.expire(team, node.disk.wallMs() - 2 * DELAY_MS);
    node.offsetMs += jumpMs;
    node.nowMs += passedMs;
    this.#ledger.alarms.allowGap(undefined, node.disk.wallMs() - passedMs, node.disk.wallMs());
    await this.#settle();
    if (this.#happens("restart", 0.3)) await node.start();
    node.offsetMs -= jumpMs;
  }

  async #forget(): Promise<void> {
    const { keeper } = this.#node;
    const chosen = this.#ledger.entries.filter(
      ({ line, fate, isDraft }) =>
        fate !== "erased" && !isDraft && line.includes("INFO") && this.#happens("lines", 0.4),
    );
    const lines = new Set(chosen.map(({ line }) => line));
    if (keeper !== undefined) refuse((await this.#node.forget(keeper, lines))[0]);
    this.#ledger.forget(lines);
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
