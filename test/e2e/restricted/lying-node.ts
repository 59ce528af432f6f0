/** A mock with the real credentials of a restricted node. It has one log in the source `app`, and is honest except for its `lies`. */

import { deflateJson, inflateJson } from "../../../src/base/deflated-json.js";
import { encodeJson } from "../../../src/base/json-bytes.js";
import { type Credential, newUserKey } from "../../../src/credentials/certificates.js";
import { decodeRestrictedToken } from "../../../src/credentials/tokens.js";
import { Kernels } from "../../../src/engine/kernels/kernels.js";
import { VertexAccumulator } from "../../../src/engine/vertex-accumulator.js";
import { ForgetResponse, NodeHealth } from "../../../src/generated/logmr/v1/cluster.js";
import { FeedBatch } from "../../../src/generated/logmr/v1/tail.js";
import { Uplink } from "../../../src/node/adapters/links/restricted/uplink.js";
import { type Identity, temporaryIdentity } from "../../../src/transport/libp2p/identity.js";
import { request } from "../../../src/transport/libp2p/redeem-token.js";
import { FORMAT, fileDescription, LOG, listDescription } from "../../support/clusters/link-replies.js";
import type { MixedCluster } from "../../support/clusters/mixed-cluster.js";
import type { NodeProcess } from "../../support/node-process.js";
import { memoryReader, wholeRange } from "../../unit/engine/plans.js";
import { clusterOf } from "../../unit/planner/planned-cluster.js";

/** Sends one message as an applicant, and returns the answer. */
export const handshake = (address: string, message, identity?: Identity) =>
  request(
    address,
    async (channel) => {
      await channel.send({ kind: "applicant" });
      const member = await channel.receive(1 << 20);
      await channel.send(message);
      return { member, ...(await channel.receive(1 << 20).catch(() => ({ kind: "closed" }))) };
    },
    identity,
  );

const { planner } = clusterOf([{ name: "liar" }]);
const kernels = Kernels.instantiate();
const CODECS = { follow: FeedBatch, health: NodeHealth, forget: ForgetResponse };

export class LyingNode {
  /** Functions that replace a `listing`, `reply`, `range`, `partial`, `pull`, `follow`, `health` or `forget`. */
  lies = {};
  /** The names of the lies that have been sent. */
  readonly told = new Set<string>();
  identity: Identity;
  credential: Credential;
  link: Uplink;
  #gateway: NodeProcess;
  #incarnation = 0;

  async enroll(cluster: MixedCluster): Promise<void> {
    const { secret } = decodeRestrictedToken(await cluster.token("--restricted", "--sources", "app"));
    const { key, publicKey } = newUserKey();
    [this.identity, this.#gateway] = [await temporaryIdentity(), cluster.nodes[cluster.entry]];
    const asked = { kind: "join-restricted", secret, name: "liar", publicKey, sources: "app", offered: "app" };
    const { certificate, member } = await handshake(this.#gateway.listen, asked, this.identity);
    this.credential = { certificate, key, issuer: member.issuer };
  }

  /** Resolves with `accepted`, or with the reason for which the link was closed. */
  attach(claims = {}): Promise<string> {
    this.link?.close();
    return new Promise((resolve) => {
      this.link = new Uplink(this.#gateway.grpc, this.credential, {
        onLost: (error) => resolve(error?.details ?? "closed"),
        onCall: async ({ request: call }, { send }) => {
          for (const message of this.#answer(call)) await send(message);
        },
        onMessage: (message) => {
          if (message.kind === "accepted") resolve(message.kind);
          if (message.kind !== "challenge") return;
          this.#incarnation = 1 + Math.max(this.#incarnation, message.incarnation);
          this.link.report({ ...this.status, ...claims });
        },
      });
    });
  }

  get status() {
    return {
      ...{
        incarnation: this.#incarnation,
        threads: 1,
        zone: "",
        process: "mock",
        version: "0.7.0",
        gateways: [],
        twins: [],
      },
      sources: [{ name: "app", isJournal: false, isKeptInCluster: true }],
    };
  }

  /** Runs one operation of `Link.Segments`, and returns its result as text. */
  async segments(operation, data = Buffer.alloc(0)): Promise<string> {
    const call = this.link.client.segments();
    call.write({ operation: encodeJson({ source: "app", ...operation }), data: Buffer.alloc(0) });
    call.end({ operation: Buffer.alloc(0), data });
    return Buffer.concat((await call.toArray()).map((part) => part.data)).toString();
  }

  #say(name: string, honest, ...context) {
    if (this.lies[name] === undefined) return honest;
    this.told.add(name);
    return this.lies[name](honest, ...context);
  }

  #list({ summary, needles, glob }) {
    if (needles !== undefined || glob !== "**") return { files: [] };
    return this.#say("listing", summary ? { files: [], lists: [listDescription()] } : { files: [fileDescription()] });
  }

  #scan(header, fileIndex: number): Uint8Array {
    const { map } = planner.planOfHeader({ ...header, files: [] });
    const accumulator = new VertexAccumulator(kernels, map);
    const format = header.kinds.at(-1)?.format ?? FORMAT;
    const range = { ...wholeRange(LOG, format), fileName: "app:app.json", nodeName: "liar", fileIndex };
    accumulator.scan(memoryReader(LOG), this.#say("range", range));
    return this.#say("partial", accumulator.seal().slice(), map);
  }

  #answer({ $case, value }): Uint8Array[] {
    if ($case === "describe") return [deflateJson(this.#say("reply", { listings: [this.#list(inflateJson(value))] }))];
    if ($case === "ask") {
      const { action, header, questions, tasks } = inflateJson(value);
      const partials = action === "scan" ? [this.#scan(header, tasks[0].lists[0].slots.first)] : [];
      const scanned = action === "scan" ? { partials: 1, ruledOutBytes: 0, skippedBytes: 0 } : undefined;
      return [
        deflateJson(this.#say("reply", { listings: questions.map((one) => this.#list(one)), scanned })),
        ...partials,
      ];
    }
    if ($case === "pull") {
      const { manifest, first } = inflateJson(Buffer.from(inflateJson(value).excerpt, "base64"));
      const partial = this.#scan(manifest, manifest.precedingFiles);
      return [
        deflateJson(
          this.#say("pull", { value: { bytes: partial.length, coveredBytes: LOG.length, skipped: [] } }, first),
        ),
        partial,
      ];
    }
    const codec = CODECS[$case];
    const result = codec?.encode(this.#say($case, codec.decode(Buffer.alloc(0)))).finish() ?? Buffer.alloc(0);
    return [Buffer.concat([Buffer.of(0), result])];
  }
}
