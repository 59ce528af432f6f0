/** Checks that the default chart answers correctly while pods and their log files come and go. */

import { setTimeout as sleep } from "node:timers/promises";
import { type Release, TIMEOUT } from "./release.js";
import { eventually, expectEqual, step } from "./steps.js";
import { CHATTY_LINES, chattyPod, failingJob, greedyPod, JOB_ERRORS, service } from "./workloads.js";

const TICK_MS = 60_000;
const WINDOW_MS = 2 * TICK_MS;
/** `why` needs a few minutes on both sides of the rollout to see a rise. */
const BASELINE_MS = 6 * 60_000;
const AFTERMATH_MS = 3 * 60_000;
/** The two pods of `api` write 120 errors per window. Their successors alone write at most this many in the first tick. */
const API_THRESHOLD = 60;

interface ListedRule {
  readonly name: string;
  readonly state: string;
  readonly history: readonly { readonly time: string; readonly state: string }[];
  readonly recent: readonly { readonly time: string; readonly value: number | null }[];
}

const sleepUntil = (timeMs: number): Promise<void> => sleep(Math.max(0, timeMs - Date.now()));
const nextTick = (timeMs: number): number => Math.ceil(timeMs / TICK_MS) * TICK_MS;

export class PodLogCheck {
  readonly #release: Release;
  readonly #image: string;
  #startedMs = 0;
  #restartedMs = 0;
  /** The pods of `api` before and after its rollout. */
  #pods: { old: readonly string[]; new: readonly string[] } = { old: [], new: [] };

  /** `shellImage` runs the workloads. */
  constructor(release: Release, shellImage: string) {
    this.#release = release;
    this.#image = shellImage;
  }

  async run(): Promise<void> {
    await step("services and alert rules start", () => this.#start());
    await step("all lines of a chatty pod outlast the kubelet's rotation", () => this.#rotate());
    await step("a Job that is deleted between two ticks fires its alert for one window", () => this.#failJob());
    await sleepUntil(this.#startedMs + BASELINE_MS);
    await step("tail follows a rollout, and names each pod", () => this.#tailRollout());
    await step("a label selects its pods, including deleted ones", () => this.#selectByLabel());
    await step("a pod that requests a whole node's CPU does not stop queries", () => this.#requestAllCpu());
    await sleepUntil(this.#restartedMs + AFTERMATH_MS);
    await step("why finds no incident in the rollout", () => this.#explain());
    await step("the rollout has resolved no alert", () => this.#checkSteadyAlert());
    await step("kept logs and labels outlive logmr's own pods", () => this.#restartLogmr());
  }

  /** Returns the input with the logs of the pods whose names match a glob. */
  #logs(pods = "*"): string {
    return `pods:${this.#release.namespace}_${pods}_*/**`;
  }

  #query<Row>(sql: string): Promise<readonly Row[]> {
    return this.#release.json("query", sql);
  }

  #podsOf(app: string): Promise<string[]> {
    return this.#release.list("pods", ".metadata.name", `--selector=app=${app}`);
  }

  async #rule(name: string): Promise<ListedRule | undefined> {
    return (await this.#release.json<readonly ListedRule[]>("alerts", "list")).find((rule) => rule.name === name);
  }

  /** Returns whether each log file of these pods is read from segments. */
  async #keptFlags(podPrefix: string): Promise<boolean[]> {
    const files = await this.#release.json<readonly { path: string; kept: boolean }[]>("sources");
    return files
      .filter(({ path }) => path.startsWith(`${this.#release.namespace}_${podPrefix}`))
      .map(({ kept }) => kept);
  }

  async #awaitDeletedFiles(podPrefix: string): Promise<void> {
    await eventually(async () => expectEqual("kept", [...new Set(await this.#keptFlags(podPrefix))], [true]));
  }

  async #start(): Promise<void> {
    const release = this.#release;
    await release.apply(service(this.#image, "api", "backend", true));
    await release.apply(service(this.#image, "api-gateway", "frontend", false));
    for (const name of ["api", "api-gateway"])
      await release.kubectl.run(["rollout", "status", `deployment/${name}`, TIMEOUT]);
    this.#startedMs = Date.now();
    const rule = (name: string, above: number): object => ({
      ...{ name, search: `level:error workload:${name}`, sources: [this.#logs()], above },
      ...{ every: `${TICK_MS / 1000}s`, window: `${WINDOW_MS / 1000}s` },
    });
    const rules = JSON.stringify({ rules: [rule("migrate", 0), rule("api", API_THRESHOLD)] });
    await release.kubectl.run(await release.logmr("alerts", "apply", "-"), rules);
  }

  /** Returns the rows and the latest number of the chatty pod. Throws if a number occurs twice. */
  async #chattyProgress(): Promise<{ lines: number; last: number }> {
    const sql = `SELECT count(*) AS lines, count(DISTINCT n) AS numbers, max(n) AS last FROM '${this.#logs("chatty")}'`;
    const [{ lines = 0, numbers = 0, last = 0 } = {}] = await this.#query<Record<string, number>>(sql);
    expectEqual("distinct lines of the chatty pod", numbers, lines);
    return { lines, last };
  }

  /**
   * Throws unless all lines are found. Returns how many of them containerd has split between two files, which it does if a
   * rotation interrupts a write. Their halves are unparsed lines.
   */
  async #expectChattyLines(): Promise<number> {
    const { lines } = await this.#chattyProgress();
    const sql = "SELECT count(*) AS halves FROM unparsed()";
    const [{ halves = 0 } = {}] = await this.#release.json<{ halves?: number }[]>("query", sql, this.#logs("chatty"));
    expectEqual("whole and split lines", lines + halves / 2, CHATTY_LINES);
    return halves / 2;
  }

  async #rotate(): Promise<string> {
    await this.#release.apply(chattyPod(this.#image));
    await eventually(async () => expectEqual("the pod writes", (await this.#chattyProgress()).last > 0, true));
    for (const deadlineMs = Date.now() + 10 * 60_000; (await this.#chattyProgress()).last < CHATTY_LINES; ) {
      expectEqual("the chatty pod ends in time", Date.now() < deadlineMs, true);
      await sleep(10_000);
    }
    await this.#expectChattyLines();
    const flags = await this.#keptFlags("chatty");
    const deleted = flags.filter(Boolean).length;
    expectEqual("the kubelet has deleted a file", deleted > 0, true);
    await this.#release.kubectl.run(["delete", "pod", "chatty"]);
    await this.#awaitDeletedFiles("chatty");
    const split = await this.#expectChattyLines();
    return `${CHATTY_LINES} lines, ${split} of them split; the kubelet had deleted ${deleted} of ${flags.length} files`;
  }

  async #failJob(): Promise<string> {
    const tickMs = nextTick(Date.now()) + TICK_MS;
    await sleepUntil(tickMs - TICK_MS);
    await this.#release.apply(failingJob(this.#image));
    // Only Kubernetes is polled, because a query would make the keeper look at the files.
    await eventually(async () => expectEqual("Jobs", await this.#release.list("jobs", ".metadata.name"), []));
    const marginMs = tickMs - Date.now();
    expectEqual("the Job is deleted before the next tick", marginMs > 0, true);
    await sleepUntil(tickMs + WINDOW_MS);
    await eventually(async () => expectEqual("notifications", (await this.#rule("migrate"))?.history.length, 2));
    const { history = [], recent = [] } = (await this.#rule("migrate")) ?? {};
    const changes = history.map(({ state, time }) => `${state} ${Date.parse(time) - tickMs}`).reverse();
    expectEqual("milliseconds after the tick", changes, ["firing 0", `resolved ${WINDOW_MS}`]);
    expectEqual(
      "values",
      recent.flatMap(({ value }) => value || []),
      [JOB_ERRORS, JOB_ERRORS],
    );
    await this.#awaitDeletedFiles("migrate");
    return `deleted ${Math.round(marginMs / 1000)} s before the tick; fired for ${WINDOW_MS / 1000} s`;
  }

  async #tailRollout(): Promise<string> {
    const release = this.#release;
    const old = await this.#podsOf("api");
    const tail = release.kubectl.start(
      await release.logmr("tail", "workload:api", this.#logs(), "-n", "100000", "--output=text"),
    );
    try {
      await eventually(async () => expectEqual("tail has begun", tail.stdout() !== "", true));
      await release.kubectl.run(["rollout", "restart", "deployment/api"]);
      await release.kubectl.run(["rollout", "status", "deployment/api", TIMEOUT]);
      for (const pod of old) await this.#awaitDeletedFiles(pod);
      this.#restartedMs = Date.now();
      this.#pods = { old, new: await this.#podsOf("api") };
      const sql = `SELECT pod, max(n) AS last FROM '${this.#logs()}' WHERE workload = 'api' GROUP BY pod ORDER BY pod`;
      const written = await this.#query<{ pod: string; last: number }>(sql);
      expectEqual(
        "pods",
        written.map(({ pod }) => pod),
        [...old, ...this.#pods.new].sort(),
      );
      for (const { pod, last } of written) {
        const numbers = (): number[] =>
          tail
            .stdout()
            .split("\n")
            .flatMap((line) => (line.includes(pod) ? Number(/ n=(\d+)/.exec(line)?.[1]) : []));
        await eventually(async () => expectEqual(`tail has line ${last} of ${pod}`, numbers().includes(last), true));
        expectEqual(
          `misplaced lines of ${pod}`,
          numbers().filter((n, index) => n !== index + 1),
          [],
        );
      }
      expectEqual("lines of api-gateway", tail.stdout().includes("api-gateway"), false);
      return `${written.reduce((sum, { last }) => sum + last, 0)} lines of ${written.length} pods, each once and in order`;
    } finally {
      tail.stop();
    }
  }

  async #selectByLabel(): Promise<string> {
    const podsIn = async (tier: string): Promise<string[]> => {
      const sql = `SELECT DISTINCT pod FROM '${this.#logs()}' WHERE "label.tier" = '${tier}' ORDER BY pod`;
      return (await this.#query<{ pod: string }>(sql)).map(({ pod }) => pod);
    };
    const backend = [...this.#pods.old, ...this.#pods.new].sort();
    expectEqual("backend", await podsIn("backend"), backend);
    expectEqual("frontend", await podsIn("frontend"), await this.#podsOf("api-gateway"));
    const job = await this.#release.kubectl.run(await this.#release.logmr("search", "label.tier:batch", this.#logs()));
    expectEqual("lines of the Job", job.split("\n").length, JOB_ERRORS);
    return `${backend.length} pods, ${this.#pods.old.length} of them deleted, and the deleted Job`;
  }

  async #requestAllCpu(): Promise<string> {
    const release = this.#release;
    const host = release.hosts.at(-1) ?? "";
    const pod = await release.podOn(host);
    const [cpu = ""] = await release.list("nodes", ".status.allocatable.cpu", `--field-selector=metadata.name=${host}`);
    await release.apply(greedyPod(this.#image, host, cpu));
    await release.kubectl.run(["wait", "pod/greedy", "--for=condition=PodScheduled=false", TIMEOUT]);
    const queries = 5;
    for (let count = 0; count < queries; count += 1) await this.#query(`SELECT count(*) + ${count} FROM 'pods:**'`);
    expectEqual("the logmr pod", await release.podOn(host), pod);
    await release.kubectl.run(["delete", "pod", "greedy"]);
    return `the pod with ${cpu} CPUs stays pending; ${queries} complete results`;
  }

  async #explain(): Promise<string> {
    const onsetIn = async (...inputs: readonly string[]): Promise<string | null> =>
      (await this.#release.json<{ onset: string | null }>("why", ...inputs)).onset;
    expectEqual("onset", await onsetIn(this.#logs("api*")), null);
    // This control shows that the run was long enough for a false incident.
    const invented = await onsetIn(...["api-gateway-*", ...this.#pods.new].map((pods) => this.#logs(pods)));
    expectEqual("there is an onset without the deleted pods", invented !== null, true);
    return `without the deleted pods, it finds one at ${invented}`;
  }

  async #checkSteadyAlert(): Promise<string> {
    const { state, history = [], recent = [] } = (await this.#rule("api")) ?? {};
    expectEqual("states", [state, ...history.map((change) => change.state)], ["firing", "firing"]);
    const values = recent
      .filter(({ time }) => Date.parse(time) > this.#restartedMs - TICK_MS)
      .map(({ value }) => value);
    return `values ${values.join(", ")}, above ${API_THRESHOLD}`;
  }

  async #restartLogmr(): Promise<void> {
    await this.#release.kubectl.run(["rollout", "restart", "daemonset/logmr"]);
    await this.#release.kubectl.run(["rollout", "status", "daemonset/logmr", TIMEOUT]);
    await this.#expectChattyLines();
    await this.#selectByLabel();
  }
}
