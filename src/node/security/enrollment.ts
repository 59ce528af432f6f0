/** The credentials of a restricted node, and the handshakes that obtain and renew them. */

import { createPublicKey, X509Certificate } from "node:crypto";
import { existsSync, mkdirSync } from "node:fs";
import { dirname } from "node:path";
import { messageOf } from "../../base/message-of.js";
import { nameList } from "../../base/name-list.js";
import { orElse } from "../../base/or-else.js";
import { safeText } from "../../base/safe-text.js";
import { type Credential, newUserKey, principalOf, type RestrictedPrincipal } from "../../credentials/certificates.js";
import { type ClusterFile, isNewer, isSignedBy } from "../../credentials/cluster-file.js";
import {
  AdmissionError,
  type HandshakeChannel,
  MAX_FILE_BYTES,
  MAX_UNAUTHENTICATED_BYTES,
  receiveMessage,
} from "../../credentials/handshake.js";
import type { Message } from "../../credentials/messages.js";
import { isPassFor } from "../../credentials/passes.js";
import { isRestrictedName, RESTRICTED_NAME_RULE } from "../../credentials/restricted-identity.js";
import { enrollmentFile, hasClusterFile, readSecret } from "../../credentials/secret-files.js";
import { decodeRestrictedToken, fingerprintOf } from "../../credentials/tokens.js";
import type { PseudonymKey } from "../../job/masks.js";
import type { Log } from "../../ports/log.js";
import { replaceFile } from "../../runtime/replace-file.js";
import type { Identity } from "../../transport/libp2p/identity.js";
import { request } from "../../transport/libp2p/redeem-token.js";
import { ConfigError, type NodeConfig } from "../settings/config.js";
import { isSecured, provisionedClusterFile, readToken, readTokenFile } from "../settings/credentials.js";
import type { PodCredentials } from "../settings/kubernetes-settings.js";
import { redeemAtSeeds } from "./redeem-at-seeds.js";

/** The content of `trust/restricted.json`. Only `key` is secret. */
interface StoredEnrollment extends Credential, Pick<ClusterFile, "number" | "recoveryKey"> {
  readonly hasPredecessor?: boolean | undefined;
}

export class Enrollment {
  readonly #path: string;
  readonly #identity: Identity;
  readonly node: RestrictedPrincipal;
  /** It arrives with each call that needs pseudonyms, and is never stored. */
  pseudonymKey: PseudonymKey | undefined;
  #stored: StoredEnrollment;

  /** Throws a ConfigError if the file is unusable. */
  constructor(dataDir: string, identity: Identity) {
    this.#path = enrollmentFile(dataDir);
    this.#identity = identity;
    try {
      const text = readSecret(this.#path);
      this.#stored = orElse(() => JSON.parse(text), undefined);
      const node = orElse(() => principalOf(new X509Certificate(this.#stored.certificate)), undefined);
      if (node?.kind !== "restricted" || node.id !== identity.id)
        throw new Error("it is damaged, or belongs to another identity");
      this.node = node;
    } catch (error) {
      throw new ConfigError(
        "unreadable",
        `cannot use ${this.#path}: ${messageOf(error)}. To enroll again, pass --new-identity and a restricted token`,
      );
    }
  }

  /** Whether an earlier member may have left segments that this node inherits. */
  get hasPredecessor(): boolean {
    return this.#stored.hasPredecessor === true;
  }

  get credential(): Credential {
    return this.#stored;
  }

  /**
   * Returns the advertised gRPC address of the node at a peer-to-peer address. If that has a newer issuer, {@link credential} changes
   * first. Throws an AdmissionError if this node was removed from the cluster, and another error if that node is of no use.
   */
  contact(address: string): Promise<string> {
    return request(address, (channel) => this.#handshake(channel), this.#identity);
  }

  async #handshake(channel: HandshakeChannel): Promise<string> {
    const member = await greet(channel);
    const own = this.#stored;
    if (!isCurrentFor(own, member)) throw new Error("it belongs to another cluster, or has a replaced issuer");
    if (member.issuer === own.issuer) {
      await channel.send({ kind: "find-gateway" });
      return (await receiveMessage(channel, ["gateway"], MAX_UNAUTHENTICATED_BYTES)).grpc;
    }
    const publicKey = createPublicKey(own.key).export({ type: "spki", format: "pem" }).toString();
    const { certificate, grpc } = await certificateFor({ kind: "recertify", publicKey }, channel);
    // Another handshake may have been faster.
    if (isNewer(member, this.#stored))
      this.#stored = save(this.#path, { ...own, certificate, issuer: member.issuer, number: member.number });
    return grpc;
  }
}

/** Whether a member has the issuer of an enrollment, or a later one of the same cluster. */
const isCurrentFor = (own: StoredEnrollment, member: Message<"member">): boolean =>
  isSignedBy(own.recoveryKey, member) && !isNewer(own, member);

async function greet(channel: HandshakeChannel): Promise<Message<"member">> {
  await channel.send({ kind: "applicant" });
  const member = await receiveMessage(channel, ["member"], MAX_UNAUTHENTICATED_BYTES);
  if (!isPassFor(member.issuer, channel.peer, member.pass))
    throw new Error("it is not a member of the cluster that it names");
  return member;
}

async function certificateFor(
  asked: Message<"join-restricted" | "join-pod" | "recertify">,
  channel: HandshakeChannel,
): Promise<Message<"enrolled">> {
  await channel.send(asked);
  const answer = await receiveMessage(channel, ["refused", "deferred", "enrolled"], MAX_FILE_BYTES).catch(
    (cause: unknown) => {
      throw new Error("it closed the connection; it may be starting", { cause });
    },
  );
  if (answer.kind === "refused") throw new AdmissionError(`${channel.address}: ${safeText(answer.reason)}`);
  if (answer.kind === "deferred") throw new Error(safeText(answer.reason));
  return answer;
}

function save(path: string, stored: StoredEnrollment): StoredEnrollment {
  mkdirSync(dirname(path), { recursive: true, mode: 0o700 });
  replaceFile(path, `${JSON.stringify(stored, undefined, 2)}\n`, 0o600);
  return stored;
}

/** Throws a ConfigError if the node declares a source that it may not offer, which queries would silently omit. */
export function checkGranted(sources: NodeConfig["sources"], granted: readonly string[]): void {
  const other = sources.find(({ name }) => !granted.includes(name));
  if (other === undefined) return;
  const problem = `this restricted node may offer only ${nameList(granted)}, but --logs declares "${other.name}"`;
  throw new ConfigError("refused", `${problem}; remove it, or enroll with a token that has it`);
}

/** Throws a ConfigError if the data directory may have the secrets, rules and cached rows of a full node. */
export function refuseFormerFullNode(config: NodeConfig): void {
  if (!hasClusterFile(config.dataDir) && provisionedClusterFile(config) === undefined) return;
  const problem = `${config.dataDir} belongs to a full node, and has the cluster's key`;
  throw new ConfigError(
    "refused",
    `${problem}; retire that node, and delete everything there except kept/. See docs/restricted-nodes.md#replace-or-demote-a-node`,
  );
}

/** Opens the credentials, after redeeming the token if there are none. Throws a ConfigError. */
export async function obtainEnrollment(
  config: NodeConfig,
  identity: Identity,
  name: string,
  log: Log,
): Promise<Enrollment> {
  if (config.restricted?.pod) await enrollAsPod(config, config.restricted.pod, identity, name, log);
  else if (!existsSync(enrollmentFile(config.dataDir))) await enroll(config, identity, name, log);
  const enrollment = new Enrollment(config.dataDir, identity);
  checkGranted(config.sources, enrollment.node.sources);
  if (enrollment.node.name === name) return enrollment;
  const problem = `this restricted node was enrolled as ${enrollment.node.name}, and cannot be renamed to ${name}`;
  throw new ConfigError("refused", `${problem}; pass --name ${enrollment.node.name}, or retire it and enroll it again`);
}

/** Does nothing if the pod has a certificate for its identity and all its sources. */
async function enrollAsPod(
  config: NodeConfig,
  pod: PodCredentials,
  identity: Identity,
  name: string,
  log: Log,
): Promise<void> {
  const [path, offered] = [enrollmentFile(config.dataDir), config.sources.map((source) => source.name)];
  const granted = orElse(() => new Enrollment(config.dataDir, identity).node.sources, undefined);
  if (granted !== undefined && offered.every((source) => granted.includes(source))) return;
  const previous = orElse(() => JSON.parse(readSecret(path)) as StoredEnrollment, undefined);
  const { key, publicKey } = newUserKey();
  // An unreadable file is reported at once.
  readTokenFile(pod.tokenFile);
  const handshake = async (channel: HandshakeChannel): Promise<StoredEnrollment> => {
    const member = await greet(channel);
    const { issuer, number } = member;
    // The fingerprint may be that of an issuer which has since been replaced, because its key was stolen.
    if (previous ? !isCurrentFor(previous, member) : fingerprintOf(issuer) !== pod.fingerprint) {
      const problem = previous
        ? `has a replaced issuer, or belongs to another cluster than ${config.dataDir}`
        : "does not match --issuer-fingerprint, which changes with each new issuer";
      throw new AdmissionError(`the node at ${channel.address} ${problem}; the token was not sent`);
    }
    // The kubelet replaces the token before it expires.
    const token = readTokenFile(pod.tokenFile);
    const asked = { kind: "join-pod", token, name, publicKey, offered: offered.join() } as const;
    const { certificate, recoveryKey, hasPredecessor } = await certificateFor(asked, channel);
    return { certificate, key, issuer, number, recoveryKey, hasPredecessor };
  };
  save(path, await redeemAtSeeds(config, log, (seed) => request(seed, handshake, identity)));
}

async function enroll(config: NodeConfig, identity: Identity, name: string, log: Log): Promise<void> {
  // It rejects conflicting settings.
  isSecured(config);
  const token = decodeRestrictedToken(readToken(config) ?? "");
  if (token === undefined)
    throw new ConfigError(
      "bad-value",
      "the token is missing or not valid; create one with: logmr cluster token --restricted --sources NAMES",
    );
  if (!isRestrictedName(name)) throw new ConfigError("bad-value", RESTRICTED_NAME_RULE);
  checkGranted(config.sources, token.sources);
  const { key, publicKey } = newUserKey();
  const sources = { sources: token.sources.join(), offered: config.sources.map((source) => source.name).join() };
  const handshake = async (channel: HandshakeChannel): Promise<StoredEnrollment> => {
    const { issuer, number } = await greet(channel);
    if (fingerprintOf(issuer) !== token.issuer)
      throw new AdmissionError(
        `the node at ${channel.address} does not belong to the token's cluster; the token was not sent`,
      );
    const { certificate, recoveryKey } = await certificateFor(
      { kind: "join-restricted", secret: token.secret, name, publicKey, ...sources },
      channel,
    );
    return { certificate, key, issuer, number, recoveryKey };
  };
  save(enrollmentFile(config.dataDir), await redeemAtSeeds(config, log, (seed) => request(seed, handshake, identity)));
}
