/** The alert rules of a running node, and the operations that clients perform on them. */

import { parseRules } from "../../analysis/rules/parse-rules.js";
import { definedOnly } from "../../base/defined-only.js";
import { messageOf } from "../../base/message-of.js";
import type { Replicated } from "../../cluster/alerts/alert-events.js";
import type { AlertTable, LiveRule } from "../../cluster/alerts/alert-table.js";
import type { Applier } from "../../cluster/alerts/entries.js";
import type { ListedRule } from "../../cluster/alerts/listed-rule.js";
import {
  applyRules,
  type Change,
  deleteReceiver,
  deleteRule,
  type Editor,
  isVisible,
  type Planned,
  type SilenceRequest,
  silenceRule,
  sourcesOfRule,
} from "../../cluster/alerts/rule-changes.js";
import {
  type AddedSilence,
  addSilence,
  endSilence,
  MAX_SILENCE_MS,
  type NewSilence,
} from "../../cluster/alerts/silence-changes.js";
import type { Protocol } from "../../cluster/protocol.js";
import type { RuleSet } from "../../job/alert-rule.js";
import { type Mask, masksOf, withMasks, withoutMasks } from "../../job/masks.js";
import type { Sources } from "../../job/submitter.js";
import { sourceNames } from "../../planner/finding/source-files.js";
import type { Log } from "../../ports/log.js";
import type { PeerNetwork } from "../../ports/peer-network.js";
import type { NodeService } from "../node-service.js";
import { withClusterKey } from "../security/pseudonym-key.js";
import type { Permit } from "../security/rights.js";
import type { Trust } from "../security/trust.js";
import type { SmallService } from "../small/small-service.js";
import { AlertDriver, type AlertPorts } from "./alert-driver.js";
import type { AlertRefusal } from "./alert-refusal.js";
import { EvaluationJobs } from "./evaluation-jobs.js";
import { MAX_FILE_NAME_CHARACTERS, NodeDashboards, type Outcome } from "./node-dashboards.js";
import { Notifier } from "./notify/notifier.js";
import { listedRule, type ShownState, shownState } from "./rule-listing.js";
import { withRequestFormat } from "./rule-masks.js";
import { ruleWorker } from "./rule-worker.js";
import { testAlert } from "./test-notification.js";

export interface NodeAlertsOptions extends Omit<AlertPorts, "worker"> {
  readonly protocol: Protocol;
  readonly trust: Trust | undefined;
  readonly log: Log;
  readonly proxyReceivers?: boolean;
  /** The node is created after its network, so this is not called before {@link NodeAlerts.start}. */
  readonly node: () => NodeService;
  readonly small: () => SmallService;
}

const NOT_JOINED: AlertRefusal = {
  code: "not-joined",
  message: "this node has not joined its cluster yet, or is shutting down; try again, or use another node",
};

export class NodeAlerts {
  readonly dashboards: NodeDashboards;
  readonly #options: NodeAlertsOptions;
  readonly #notifier: Notifier;
  readonly #driver: AlertDriver;

  constructor(options: NodeAlertsOptions) {
    this.#options = options;
    this.#notifier = new Notifier(options);
    const jobs = new EvaluationJobs(options.node, options.small);
    // A rule may outlive the issuer, and with it the key for pseudonyms.
    const run: EvaluationJobs["run"] = (query, occasion) => {
      const format = withMasks(query.format, withClusterKey(masksOf(query.format) ?? {}, options.trust));
      return jobs.run({ ...query, ...definedOnly({ format }) }, occasion);
    };
    const worker = ruleWorker({ run }, this.#notifier, (user) => this.#revocationOf(user), options.clock);
    const isStrained = (): boolean => options.small().isStrained();
    this.#driver = new AlertDriver({ ...options, worker, isStrained }, options.protocol);
    this.dashboards = new NodeDashboards({
      table: this.#driver.table,
      view: () => options.node().view(),
      editorOf: (permit) => this.#editorOf(permit),
      change: (permit, plan) => this.#change(permit, plan),
    });
  }

  /** The network for the node's other components. */
  get network(): PeerNetwork {
    return this.#driver.network;
  }

  start(): void {
    this.#driver.start(this.#options.node());
  }

  stop(): void {
    this.#driver.stop();
    this.#notifier.close();
  }

  /** Returns the rules that a user with these sources and this mask may see, ordered by name. */
  list(permitted: Sources, mask?: Mask): readonly ListedRule[] {
    return this.#describe(permitted, mask, listedRule);
  }

  /** Like {@link list}, without definitions and history. */
  states(permitted: Sources, mask?: Mask): readonly ShownState[] {
    return this.#describe(permitted, mask, shownState);
  }

  async apply(
    request: { readonly file: string; readonly yaml: string; readonly format?: string | undefined },
    permit: Permit,
  ): Outcome<{ readonly changes: readonly Change[]; readonly notes: readonly string[] }> {
    const { table } = this.#driver;
    const file = request.file.slice(-MAX_FILE_NAME_CHARACTERS);
    const warnings: string[] = [];
    const onWarning = (message: string): void => void warnings.push(message);
    let set: RuleSet;
    try {
      set = parseRules(file, request.yaml, { knownReceivers: table.receiverNames(), onWarning });
      const isSecured = this.#options.trust !== undefined;
      const rules = set.rules.map((rule) =>
        withRequestFormat(rule, request.format, table.rule(rule.name)?.value.rule, isSecured),
      );
      set = { ...set, rules };
    } catch (error) {
      return { code: "invalid-argument", message: messageOf(error) };
    }
    const view = this.#options.node().view();
    const format = withoutMasks(request.format);
    for (const { name } of format === undefined ? set.rules : []) {
      if (withoutMasks(table.get("rule", name)?.value?.rule.format) !== undefined)
        warnings.push(`${name} no longer uses custom formats; to keep them, apply it again with --formats`);
    }
    const offered = sourceNames(view);
    const notes = set.rules.flatMap((rule) =>
      sourcesOfRule(rule)
        .filter((source) => !offered.includes(source))
        .map((source) => `no member has the source "${source}", so ${rule.name} is unknown until one does`),
    );
    return await this.#change(permit, (editor, wallMs) => {
      const applied = applyRules(table, { ...set, file }, editor, wallMs);
      return "code" in applied ? applied : { ...applied, notes: [...warnings, ...notes] };
    });
  }

  deleteRule(name: string, permit: Permit): Outcome {
    return this.#change(permit, (editor, wallMs) => deleteRule(this.#driver.table, name, editor, wallMs));
  }

  deleteReceiver(name: string, permit: Permit): Outcome {
    return this.#change(permit, (editor, wallMs) => deleteReceiver(this.#driver.table, name, editor, wallMs));
  }

  /** Returns each receiver's name and kind, ordered by name. */
  receivers(): readonly { readonly name: string; readonly kind: string }[] {
    const { table } = this.#driver;
    const all = table
      .receiverNames()
      .toSorted()
      .flatMap((name) => table.get("receiver", name)?.value ?? []);
    return all.map((receiver) => ({
      name: receiver.name,
      kind: ("service" in receiver && receiver.service) || receiver.kind,
    }));
  }

  /** Sends a test notification. `error` says why the receiver did not accept it. */
  async testReceiver(name: string, permit: Permit): Promise<{ readonly error: string | undefined } | AlertRefusal> {
    const receiver = this.#driver.table.get("receiver", name)?.value;
    if (!receiver)
      return { code: "not-found", message: `there is no receiver named ${JSON.stringify(name.slice(0, 100))}` };
    const { rule, events } = testAlert(
      receiver,
      permit.submitter?.name,
      Math.round(this.#options.clocks.clusterTime().wallMs),
    );
    return { error: await this.#notifier.test(rule, events, receiver) };
  }

  /** `untilMs` is 0 if the request ends the silence. */
  async silence(request: SilenceRequest, permit: Permit): Outcome<{ readonly untilMs: number }> {
    if (!(request.durationMs >= 0 && request.durationMs <= MAX_SILENCE_MS)) {
      return { code: "invalid-argument", message: "a silence can last up to one year" };
    }
    return await this.#change(permit, (editor, wallMs) => silenceRule(this.#driver.table, request, editor, wallMs));
  }

  addSilence(request: NewSilence, permit: Permit): Outcome<AddedSilence> {
    return this.#change<AddedSilence>(permit, (editor, wallMs) =>
      addSilence(this.#driver.table, request, editor, wallMs),
    );
  }

  endSilence(request: Readonly<Record<"name" | "id", string>>, permit: Permit): Outcome {
    return this.#change(permit, (editor) => endSilence(this.#driver.table, request, editor));
  }

  #describe<Description>(
    permitted: Sources,
    mask: Mask | undefined,
    describe: Describe<Description>,
  ): readonly Description[] {
    const { table } = this.#driver;
    const { wallMs } = this.#options.clocks.clusterTime();
    return table
      .rules()
      .filter((rule) => isVisible(table, rule, permitted, mask))
      .sort((left, right) => (left.name < right.name ? -1 : 1))
      .map((rule) => describe(table, rule, wallMs, this.#revocationOf(rule.value.applier)));
  }

  #editorOf({ submitter, revocationCount: count, allowsAllJobs: isAdmin, mask }: Permit): Editor {
    const { trust } = this.#options;
    return {
      applier: submitter && trust && { ...submitter, count, issuer: trust.issuerHash, ...definedOnly({ mask }) },
      isAdmin,
    };
  }

  async #change<Plan extends Planned>(
    permit: Permit,
    plan: (editor: Editor, wallMs: number) => Plan | AlertRefusal,
  ): Outcome<Plan> {
    const { node, clocks } = this.#options;
    if (!node().isReady()) return NOT_JOINED;
    const planned = plan(this.#editorOf(permit), clocks.clusterTime().wallMs);
    if (!("entries" in planned)) return planned;
    const replicated = await new Promise<Replicated>((resolve) => this.#driver.change(planned.entries, resolve));
    if (replicated.copies > 0) return { ...planned, ...replicated };
    const problem = "the change is in effect, but no node has confirmed that it is on disk";
    return { code: "not-stored", message: `${problem}; check the nodes' free space` };
  }

  /** A new issuer revokes all users, and resets their revocation counts. */
  #revocationOf(applier: Applier | undefined): string | undefined {
    const { trust } = this.#options;
    if (applier === undefined || trust === undefined) return undefined;
    const { name, count, issuer } = applier;
    if (issuer === trust.issuerHash && count >= trust.revocationList.countOf(name)) return undefined;
    return `stopped because ${name} was revoked; apply the rule again`;
  }
}

type Describe<Description> = (table: AlertTable, rule: LiveRule, wallMs: number, stopped?: string) => Description;
