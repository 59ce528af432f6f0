/** Everything that runs throughout a soak: logs, rotation, incidents, a tail, searches, jobs, a dashboard and `doctor`. */

import { writeFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { json } from "node:stream/consumers";
import { setTimeout as sleep } from "node:timers/promises";
import { clusterFacts } from "../../../src/client/doctor/cluster-facts.js";
import { diagnose } from "../../../src/client/doctor/diagnose.js";
import { rulesOf } from "../../../src/client/remote/alerts.js";
import { withNode } from "../../../src/client/remote/connect.js";
import { TailProcess } from "../../../test/support/clusters/tail-cluster.js";
import { startConsole } from "../../../test/support/console-process.js";
import type { Processes } from "../../../test/support/node-process.js";
import { RandomStream } from "../../../test/support/random-stream.js";
import { type Notification, RULES, rulesFile, WEBHOOK_PATH } from "./alert-ledger.js";
import type { Client } from "./children/client.js";
import { type Fleet, logmr } from "./fleet.js";
import { SOURCES } from "./model.js";
import { SERVICE_HOST } from "./network.js";
import type { Load, Plan } from "./plan.js";
import { MAX_SEARCH_MS, type Recorder } from "./recorder.js";
import {
  drawExceptionJob,
  drawJob,
  drawSearch,
  type Request,
  type RequestContext,
  refreshDashboard,
} from "./requests.js";
import type { Traffic } from "./traffic.js";

/** The intervals between requests, as multiples of that between searches. The plan's spacing multiplies all but the first. */
const INTERVALS = { search: 1, job: 3.3, dashboard: 10.5, exceptions: 13.7 };
const EVERY_MS = { incident: 13_000, request: 200, doctor: 7_000 };
/** How long the last lines and notifications may take to arrive, in addition to the interval of incidents. */
const DRAIN_MS = 120_000;
/** Requests may pile up throughout the longest fault. */
const MAX_BACKLOG_MS = 60_000 + MAX_SEARCH_MS;

/** Counts as a failed search. */
const UNSENT: Request = { text: "", send: () => Promise.reject(new Error("not sent, because too many are open")) };

export interface Parts {
  readonly plan: Plan;
  readonly fleet: Fleet;
  readonly traffic: Traffic;
  readonly recorder: Recorder;
  readonly processes: Processes;
  /** Sends and times the searches. */
  readonly client: Client;
  /** Receives an error of the harness itself. */
  readonly onError: (error: unknown) => void;
}

export class Workload {
  /** The IDs of the processes that it has started, by their role. */
  readonly pids: Record<string, number | undefined> = {};
  #load: Load;
  #webhook = "";
  readonly #parts: Parts;
  readonly #timers: NodeJS.Timeout[] = [];
  readonly #running = new Set<Promise<unknown>>();
  #tail: TailProcess | undefined;

  constructor(parts: Parts) {
    this.#parts = parts;
    this.#load = parts.plan.lightLoad;
  }

  /** Starts `task` at a fixed rate, even while earlier calls are running, so that a stall does not reduce the load. */
  every(intervalMs: number, task: (turn: number) => Promise<unknown>): void {
    let turn = 0;
    const start = (): void => {
      const running = task(turn)
        .catch(this.#parts.onError)
        .finally(() => this.#running.delete(running));
      this.#running.add(running);
      turn += 1;
    };
    this.#timers.push(setInterval(start, intervalMs));
  }

  async start(): Promise<void> {
    const { plan, fleet, traffic, recorder, processes } = this.#parts;
    const flags = ["-n", "0", "", ...SOURCES.map((source) => `${source}:`), "--node", fleet.addresses(1)];
    this.#tail = new TailProcess(flags, (record) => recorder.tail.received(record, Date.now()));
    processes.adopt(this.#tail.process);
    await this.#tail.started();
    const firstMs = Date.now();
    traffic.write(this.#load);
    this.#thinned("webRequest", EVERY_MS.request, () => Promise.all(plan.nodes.map((node) => traffic.request(node))));
    // A gap is dated by its arrival, so this outlasts the other timers.
    setInterval(() => this.#collectGaps(), 1_000).unref();
    this.every(plan.rotateEveryMs, async () => {
      const rotation = { fromMs: Date.now(), toMs: Number.POSITIVE_INFINITY };
      recorder.ledger.rotations.push(rotation);
      await traffic.rotate();
      rotation.toMs = Date.now();
      recorder.event("rotated the logs", false);
    });
    const ui = await startConsole(processes, ["--node", fleet.addresses(2)]);
    Object.assign(this.pids, { tail: this.#tail.process.pid, console: ui.pid });
    await this.#startAlerts();
    this.#repeat("search", firstMs, drawSearch);
    this.#repeat("job", firstMs, drawJob);
    this.#repeat("dashboard", firstMs, (context) => refreshDashboard(context, ui));
    this.#repeat("exceptions", firstMs, drawExceptionJob);
    this.every(
      plan.spacing * EVERY_MS.doctor,
      async (turn) => this.#load === plan.fullLoad && this.#runDoctor(fleet.addresses(turn)),
    );
  }

  /** Call it once no node runs the previous release. */
  async beginFullLoad(): Promise<void> {
    await this.#setLoad(this.#parts.plan.fullLoad);
    this.#parts.traffic.startNoise();
  }

  /** Waits for the running requests, because some of them need this release on all nodes. */
  async endFullLoad(): Promise<void> {
    const { plan, traffic } = this.#parts;
    traffic.stopNoise();
    // The rules are replaced only once they have caught up, which an overloaded machine never allows under the full load.
    this.#load = plan.lightLoad;
    traffic.write(plan.lightLoad);
    await this.#setLoad(plan.lightLoad);
    await Promise.all(this.#running);
  }

  async #setLoad(load: Load): Promise<void> {
    const { plan, fleet, traffic, recorder, processes } = this.#parts;
    while (recorder.alerts.hasOverdue(Date.now())) await sleep(200);
    const file = join(processes.directory, "rules.yaml");
    writeFileSync(file, rulesFile(this.#webhook, load.ruleSources, plan.spacing));
    await logmr("alerts", "apply", file, "--node", fleet.addresses(0));
    this.#load = load;
    traffic.write(load);
  }

  #thinned(name: keyof Load["thinning"], intervalMs: number, task: (turn: number) => Promise<unknown>): void {
    this.every(intervalMs, async (turn) => turn % this.#load.thinning[name] === 0 && task(turn));
  }

  async #runDoctor(node: string): Promise<void> {
    const { recorder, traffic } = this.#parts;
    const send: Request["send"] = async () => {
      const fromMs = Date.now();
      const { problems } = await withNode(node, async (client) =>
        diagnose({ ...(await clusterFacts(client)), rules: await rulesOf(client) }),
      );
      const checkup = { fromMs, toMs: Date.now(), problems };
      recorder.doctor.checkups.push(checkup);
      recorder.append("doctor", checkup);
      return { parts: [], isComplete: true, evidence: problems };
    };
    await recorder.attempt("doctor", { text: `doctor --node ${node}`, send }, () => traffic.settle());
  }

  /** Waits for the running requests, and then judges the tail, the alerts and `doctor`. */
  async finish(): Promise<void> {
    const { traffic, recorder, plan } = this.#parts;
    for (const timer of this.#timers) clearInterval(timer);
    await Promise.all(this.#running);
    traffic.stop();
    await traffic.settle();
    const judge = (): ReturnType<Recorder["tail"]["judge"]> => [...recorder.tail.judge(), ...recorder.alerts.judge()];
    const endMs = Date.now() + DRAIN_MS + plan.spacing * EVERY_MS.incident;
    do {
      await sleep(2_000);
      this.#collectGaps();
    } while (Date.now() < endMs && judge().some(({ kind }) => kind === "missed alert" || kind === "unreported loss"));
    const diagnoses = recorder.doctor.judge(recorder.ledger.outages, recorder.overloadPeriods);
    for (const finding of [...judge(), ...diagnoses]) recorder.found(finding);
    const code = this.#tail?.process.exitCode ?? this.#tail?.process.signalCode;
    if (code !== null)
      recorder.found({
        kind: "crash",
        atMs: Date.now(),
        text: `the tail ended with ${code}`,
        evidence: this.#tail?.stderr,
      });
  }

  close(): void {
    for (const timer of this.#timers) clearInterval(timer);
    this.#parts.traffic.stop();
  }

  #collectGaps(): void {
    for (const gap of this.#tail?.gaps.splice(0) ?? []) this.#parts.recorder.tail.gap(gap, Date.now());
  }

  #repeat(name: keyof typeof INTERVALS, firstMs: number, draw: (context: RequestContext) => Request): void {
    const { plan, fleet, traffic, recorder, client } = this.#parts;
    const kind = name === "exceptions" ? "job" : name;
    const intervalMs = INTERVALS[name] * plan.searchEveryMs * (name === "search" ? 1 : plan.spacing);
    let open = 0;
    this.#thinned("query", intervalMs, async (turn) => {
      if (name === "exceptions" && this.#load !== plan.fullLoad) return;
      // An unbounded backlog would keep an overloaded machine from recovering.
      if (open * intervalMs > MAX_BACKLOG_MS) {
        if (kind === "search") await recorder.attempt(kind, UNSENT, () => traffic.settle());
        return;
      }
      open += 1;
      const random = new RandomStream(plan.seed, `${name} ${turn}`);
      const request = draw({
        plan,
        random,
        firstMs,
        client,
        ledger: recorder.ledger,
        node: fleet.addresses(turn),
        settledMs: await traffic.settle(),
      });
      await recorder.attempt(kind, request, () => traffic.settle());
      open -= 1;
    });
  }

  /** An incident may be on a node that is down. */
  async #startAlerts(): Promise<void> {
    const { plan, traffic, recorder } = this.#parts;
    const webhook = createServer(async (request, response) => {
      // A node may be killed while it sends.
      const body = await json(request).catch(() => undefined);
      response.end();
      if (body === undefined) return;
      const notification = { ...(body as Notification), atMs: Date.now() };
      recorder.alerts.notifications.push(notification);
      recorder.append("notifications", notification);
    }).unref();
    await new Promise<void>((resolve) => webhook.listen(0, SERVICE_HOST, resolve));
    this.#webhook = `http://${SERVICE_HOST}:${(webhook.address() as AddressInfo).port}/${WEBHOOK_PATH}`;
    await this.#setLoad(plan.lightLoad);
    const random = new RandomStream(plan.seed, "incidents");
    this.every(plan.spacing * EVERY_MS.incident, async (turn) => {
      const [rule = "", node] = [RULES[turn % RULES.length], random.pick(plan.nodes)];
      const timeMs = await traffic.request(node, rule);
      recorder.alerts.incidents.push({ rule, node, timeMs });
    });
  }
}
