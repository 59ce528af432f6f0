/**
 * Redeems a token at any node, as a load balancer requires. A node verifies a reusable token itself. It forwards any
 * other token to its creator, which alone counts the uses.
 */

import type { NodeId } from "../../base/ids.js";
import {
  creatorTag,
  NOT_A_SIGN_IN_TOKEN,
  type Redeemer,
  type Redemption,
  UNKNOWN_TOKEN,
} from "../../credentials/tokens.js";
import type { Clock } from "../../ports/clock.js";
import type { PeerNetwork } from "../../ports/peer-network.js";
import { CONTROL_TAGS } from "../control-tags.js";
import { SideChannel } from "../side-channel.js";
import type { Admission } from "./admission.js";
import { reusableExpiryMs } from "./reusable-tokens.js";
import type { Trust } from "./trust.js";

/** Shorter than the timeout of the handshake that waits for the reply. */
const REPLY_TIMEOUT_MS = 3_000;

type Outcome = Awaited<ReturnType<Admission["redeem"]>>;

/** A request has `redemption` and `by`, and its reply has `outcome`. Only admitted members can send either. */
interface RelayMessage {
  readonly number: number;
  readonly redemption?: Pick<Redemption, "kind" | "secret">;
  readonly by?: Redeemer;
  readonly outcome?: Outcome;
}

export class TokenRelay {
  readonly #trust: Pick<Trust, "tokens" | "file">;
  readonly #clock: Pick<Clock, "setTimer" | "wallMs">;
  #channel: SideChannel<RelayMessage> | undefined;
  readonly #pending = new Map<number, (outcome: Outcome) => void>();
  #lastNumber = 0;

  constructor(trust: Pick<Trust, "tokens" | "file">, clock: Pick<Clock, "setTimer" | "wallMs">) {
    this.#trust = trust;
    this.#clock = clock;
  }

  /** Starts relaying over `network`, and returns the network for all other users. */
  attach(network: PeerNetwork): PeerNetwork {
    this.#channel = new SideChannel(network, CONTROL_TAGS.tokens, {
      onConnected: () => undefined,
      onMessage: (from, message) => this.#onMessage(from, message as Partial<RelayMessage>),
    });
    return this.#channel.network;
  }

  /** Implements {@link Admission.redeem}. */
  async redeem(request: Redemption, by: Redeemer): Promise<Outcome> {
    const { kind, secret } = request;
    const sources = request.kind === "join-restricted" ? request.sources.split(",") : undefined;
    const expiryMs = reusableExpiryMs(this.#trust.file, secret, sources);
    if (expiryMs !== undefined) {
      if (kind === "sign-in") return NOT_A_SIGN_IN_TOKEN;
      if (this.#clock.wallMs() < expiryMs)
        return sources === undefined ? { admits: "node" } : { admits: "restricted", sources };
      return `the token expired at ${new Date(expiryMs).toISOString()}. Create one with: logmr cluster token --reusable${sources ? ` --restricted --sources ${sources.join()}` : ""}`;
    }
    let outcome: Outcome = this.#trust.tokens.redeem({ kind, secret }, by);
    for (const peer of [...(this.#channel?.peers ?? [])]) {
      const mayKnow = outcome === UNKNOWN_TOKEN && secret.startsWith(creatorTag(peer));
      if (mayKnow) outcome = await this.#forward(peer, { kind, secret }, by);
    }
    return outcome;
  }

  #forward(to: NodeId, redemption: Pick<Redemption, "kind" | "secret">, by: Redeemer): Promise<Outcome> {
    this.#lastNumber += 1;
    const number = this.#lastNumber;
    return new Promise<Outcome>((resolve, reject) => {
      const fail = (): void => reject(new Error("the node that created the token did not respond"));
      const cancelTimer = this.#clock.setTimer(REPLY_TIMEOUT_MS, fail);
      this.#pending.set(number, (outcome) => {
        cancelTimer();
        resolve(outcome);
      });
      this.#channel?.send(to, { number, redemption, by });
    }).finally(() => this.#pending.delete(number));
  }

  #onMessage(from: NodeId, { number, redemption, by, outcome }: Partial<RelayMessage>): void {
    if (number === undefined) return;
    if (outcome) this.#pending.get(number)?.(outcome);
    else if (redemption && by)
      this.#channel?.send(from, { number, outcome: this.#trust.tokens.redeem(redemption, by) });
  }
}
