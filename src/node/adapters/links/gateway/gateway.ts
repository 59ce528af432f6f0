/** A full node's links over gRPC, and its member list as far as enrollment needs it. */

import { fullNameObjection, memberObjection } from "../../../../cluster/links/restricted-records.js";
import type { RestrictedIdentity } from "../../../../credentials/restricted-identity.js";
import type { Log } from "../../../../ports/log.js";
import { processClock } from "../../../../runtime/clock.js";
import { GatewayDriver } from "../../../driver/gateway-driver.js";
import type { Roster } from "../../../security/enroll-restricted.js";
import type { Link } from "./link.js";

export class Gateway extends GatewayDriver<Link> implements Roster {
  readonly #log: Log;

  constructor(log: Log) {
    super(processClock);
    this.#log = log;
  }

  objectionTo(node: Pick<RestrictedIdentity, "id" | "name">): string | undefined {
    return memberObjection(this.view, node);
  }

  objectionToFullNode(name: string): string | undefined {
    return fullNameObjection(this.view, name);
  }

  override enroll(node: RestrictedIdentity, offered: readonly string[]): void {
    super.enroll(node, offered);
    this.#log.info({ id: node.id, name: node.name, sources: node.sources }, "Enrolled a restricted node");
  }
}
