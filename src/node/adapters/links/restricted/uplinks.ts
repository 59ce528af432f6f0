/** A restricted node's links over gRPC, and its handshakes with the peer-to-peer ports. */

import { randomUUID } from "node:crypto";
import { EventEmitter, once } from "node:events";
import { status } from "@grpc/grpc-js";
import { parseHostPort } from "../../../../base/host-port.js";
import { messageOf } from "../../../../base/message-of.js";
import type { OwnStatus } from "../../../../cluster/links/link-messages.js";
import type { Retirement } from "../../../../cluster/member.js";
import type { Credential } from "../../../../credentials/certificates.js";
import { AdmissionError } from "../../../../credentials/handshake.js";
import type { Log } from "../../../../ports/log.js";
import type { Store } from "../../../../ports/store.js";
import { processClock, processRandom } from "../../../../runtime/clock.js";
import { grpcCandidates } from "../../../../transport/grpc/node-address.js";
import { type Contact, type UplinkHandlers, UplinksDriver, type UplinksPorts } from "../../../driver/uplinks-driver.js";
import type { Enrollment } from "../../../security/enrollment.js";
import { Uplink, type UplinkEvents } from "./uplink.js";

interface UplinksOptions {
  readonly enrollment: Pick<Enrollment, "credential" | "contact">;
  readonly seeds: () => Promise<readonly string[]>;
  readonly store: Pick<Store, "getState" | "putState">;
  readonly log: Log;
  readonly describe: () => OwnStatus;
  readonly onCall: UplinkEvents["onCall"];
  readonly onRetired: (retirement: Retirement) => void;
  /** The cluster has a new issuer that omits this node. */
  readonly onRemoved: (reason: string) => void;
}

export class Uplinks {
  /** Resolves when a gateway first lists this node as alive. */
  readonly accepted: Promise<unknown>;
  readonly #options: UplinksOptions;
  readonly #driver: UplinksDriver<Uplink>;
  #credential: Credential;

  constructor(options: UplinksOptions) {
    const events = new EventEmitter();
    this.#options = options;
    this.#credential = options.enrollment.credential;
    this.accepted = once(events, "accepted");
    const ports: UplinksPorts<Uplink> = {
      clock: processClock,
      random: processRandom,
      store: options.store,
      log: options.log,
      findSeeds: (done) => void options.seeds().then(done, () => done([])),
      contact: (address, isSeed, done) => void this.#contact(address, isSeed).then(done),
      connect: (address, handlers) => this.#connect(address, handlers),
      onAccepted: () => events.emit("accepted"),
      onRetired: options.onRetired,
    };
    this.#driver = new UplinksDriver(ports, randomUUID(), options.describe());
  }

  get open(): UplinksDriver<Uplink>["open"] {
    return this.#driver.open;
  }

  /** Sends every gateway the node's current record. */
  report(): void {
    this.#driver.update(this.#options.describe());
  }

  stop(): void {
    this.#driver.stop();
  }

  async #contact(address: string, isSeed: boolean): Promise<Contact> {
    const { enrollment, log, onRemoved } = this.#options;
    try {
      const grpc = await enrollment.contact(address);
      // A seed may be a forwarded port or a load balancer.
      const isDirect = !isSeed || parseHostPort(grpc).host === parseHostPort(address).host;
      const isRenewed = enrollment.credential !== this.#credential;
      if (isRenewed) log.warn({}, "The cluster has a new issuer; linking again with a new certificate");
      this.#credential = enrollment.credential;
      return { grpc: isDirect ? [grpc] : [grpc, ...grpcCandidates(address, grpc)], isRenewed };
    } catch (error) {
      if (error instanceof AdmissionError) onRemoved(error.message);
      return messageOf(error);
    }
  }

  #connect(address: string, { onMessage, onLost }: UplinkHandlers): Uplink {
    let hasResponded = false;
    return new Uplink(address, this.#credential, {
      onCall: this.#options.onCall,
      onMessage: (message) => {
        hasResponded = true;
        onMessage(message);
      },
      onLost: (error) =>
        onLost(
          error?.code === status.CANCELLED && !hasResponded
            ? "no response; allow outgoing connections to this port"
            : (error?.details ?? "it closed the link"),
        ),
    });
  }
}
