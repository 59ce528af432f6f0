/** A promise-based client for the `Alerts` service of one node. */

import { Metadata } from "@grpc/grpc-js";
import type { ListedRule } from "../../cluster/alerts/listed-rule.js";
import type {
  AddSilenceRequest,
  AddSilenceResponse,
  AlertsClient,
  ApplyRulesResponse,
  DeleteRuleResponse,
  EndSilenceResponse,
  ListedReceiver,
  ListReceiversResponse,
  SilenceRuleResponse,
  TestReceiverResponse,
} from "../../generated/logmr/v1/alerts.js";
import { readStream } from "../../transport/grpc/read-stream.js";
import type { RunCall } from "./service-call.js";

export class AlertCalls {
  readonly #client: AlertsClient;
  readonly #call: RunCall;

  constructor(client: AlertsClient, call: RunCall) {
    this.#client = client;
    this.#call = call;
  }

  apply(file: string, yaml: string, format?: string): Promise<ApplyRulesResponse> {
    return this.#call((options, done) =>
      this.#client.applyRules({ file, yaml, format }, new Metadata(), options, done),
    );
  }

  list(): Promise<readonly ListedRule[]> {
    const rules: ListedRule[] = [];
    return this.#call((options, done) =>
      readStream(
        this.#client.listRules({}, options),
        ({ json }) => rules.push(JSON.parse(json) as ListedRule),
        (error) => done(error, rules),
      ),
    );
  }

  delete(kind: "rule" | "receiver", name: string): Promise<DeleteRuleResponse> {
    const method = kind === "rule" ? "deleteRule" : "deleteReceiver";
    return this.#call((options, done) => this.#client[method]({ name }, new Metadata(), options, done));
  }

  /** A duration of 0 ends the silence. */
  silence(name: string, durationMs: number, comment?: string): Promise<SilenceRuleResponse> {
    const request = { name, durationMs, comment };
    return this.#call((options, done) => this.#client.silenceRule(request, new Metadata(), options, done));
  }

  addSilence(request: AddSilenceRequest): Promise<AddSilenceResponse> {
    return this.#call((options, done) => this.#client.addSilence(request, new Metadata(), options, done));
  }

  endSilence(name: string, id: string): Promise<EndSilenceResponse> {
    return this.#call((options, done) => this.#client.endSilence({ name, id }, new Metadata(), options, done));
  }

  async receivers(): Promise<readonly ListedReceiver[]> {
    const { receivers } = await this.#call<ListReceiversResponse>((options, done) =>
      this.#client.listReceivers({}, new Metadata(), options, done),
    );
    return receivers;
  }

  /** The node waits for the receiver, so this call has no deadline of its own. */
  testReceiver(name: string): Promise<TestReceiverResponse> {
    return this.#call((_options, done) => this.#client.testReceiver({ name }, done));
  }
}
