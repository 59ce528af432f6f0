/** Checks a restricted node, a masked user and a metric from logs, on both releases. */

import { readFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { messageOf } from "../../../src/base/message-of.js";
import { withNode } from "../../../src/client/remote/connect.js";
import { runJob } from "../../../src/client/remote/jobs.js";
import { RULES, WEBHOOK_PATH } from "./alert-ledger.js";
import { Canaries } from "./canaries.js";
import { LogMetric } from "./log-metric.js";
import { MaskedUser } from "./masked-user.js";
import { passwordOf, RESTRICTED } from "./model.js";
import { STEADY_NODE } from "./plan.js";
import type { Parts, Workload } from "./workload.js";

const EVERY_MS = { masked: 35_000, scrape: 6_000, canaries: 60_000 };
/** How long the tail may take to print the restricted node's last lines. */
const DRAIN_MS = 60_000;
/** The restricted node's logs end this long before its retirement, because a shutdown on a busy machine may not upload everything. */
const QUIET_MS = 25_000;

export class SideChecks {
  readonly #parts: Parts;
  readonly #user: MaskedUser;
  readonly #canaries: Canaries;
  readonly #metric = new LogMetric();
  #isRetired = false;
  #hasStoredRow = false;

  constructor(directory: string, parts: Parts) {
    this.#parts = parts;
    this.#user = new MaskedUser(directory, parts.fleet, parts.recorder);
    const trust = readFileSync(join(parts.fleet.node(STEADY_NODE).dataDir, "trust/cluster.json"), "utf8");
    this.#canaries = new Canaries({
      // The start of a key in PEM is the same for all keys.
      "the issuer's key": JSON.parse(trust).issuerKey.split("\n")[1].slice(-14),
      "the receiver's URL": WEBHOOK_PATH,
      "a rule over another source": RULES[0] ?? "",
      "a row of another node": passwordOf(STEADY_NODE),
    });
  }

  async begin(workload: Workload): Promise<void> {
    this.#parts.traffic.writeRestricted(RESTRICTED.linesPerSecond);
    await this.#user.signIn();
    workload.every(EVERY_MS.masked, (turn) => this.#user.read(turn));
    workload.every(EVERY_MS.scrape, (turn) => this.#judgeMetric(turn));
    workload.every(EVERY_MS.canaries, async () => this.#isRetired || this.#searchCanaries());
  }

  /** Its kept lines must remain in the answers. */
  async retireRestricted(): Promise<void> {
    const { fleet, traffic, recorder } = this.#parts;
    traffic.writeRestricted(0);
    await sleep(QUIET_MS);
    await traffic.settle();
    const endMs = Date.now() + DRAIN_MS;
    while (recorder.tail.awaits(RESTRICTED.name) && Date.now() < endMs) await sleep(200);
    recorder.event(`retiring ${RESTRICTED.name}`);
    this.#isRetired = true;
    const outage = recorder.ledger.beginOutage(RESTRICTED.name, Date.now());
    await fleet.retireRestricted();
    outage.toMs = Date.now();
    await this.#searchCanaries();
  }

  /** Sends a masked search that enters the cluster at the node with this index. */
  async readMasked(index: number): Promise<void> {
    await this.#user.read(0, index);
  }

  async #searchCanaries(): Promise<void> {
    const { fleet, recorder } = this.#parts;
    if (!this.#hasStoredRow) await this.#storeRow().catch((error: unknown) => recorder.event(messageOf(error)));
    const full = fleet.nodes.map(({ dataDir }) => dataDir);
    this.#canaries.search(fleet.restricted.dataDir, full, recorder);
  }

  /** Runs a job in which the restricted node takes part, and whose stored result has the password of every node. */
  async #storeRow(): Promise<void> {
    const sql = "SELECT _node, max(msg) FROM logs WHERE _level = 'error' GROUP BY ALL";
    const options = { inputs: ["app:"], allowIncomplete: true, observer: { onJob: () => undefined } };
    const { table } = await withNode(this.#parts.fleet.addresses(0), (client) =>
      runJob(client, options, { sql, sinceMs: Date.now() - 20_000 }),
    );
    this.#hasStoredRow = table.rows.some(([node]) => node === STEADY_NODE);
  }

  async #judgeMetric(turn: number): Promise<void> {
    const { fleet, traffic, recorder } = this.#parts;
    const node = fleet.nodes[turn % fleet.nodes.length];
    const [pid, fromMs] = [node?.pid, Date.now()];
    if (node === undefined || pid === undefined) return;
    // The node may be starting, or be killed meanwhile.
    const text = await fleet.scrape(node).catch(() => undefined);
    const period = { fromMs, toMs: Date.now() };
    const part = text === undefined ? undefined : this.#metric.partOf({ ...period, node: node.name, pid, text });
    if (part === undefined) return;
    await traffic.settle();
    for (const finding of recorder.ledger.judge(...part, period))
      recorder.found({ ...finding, text: `metric: ${finding.text}` }, { part });
    recorder.checked("values of the metric judged", part[1].rows.length);
  }
}
