/**
 * Lets the nodes of a strained cluster take turns in starting work. They hear of each other's work only after a delay, so all of them
 * would otherwise start some as soon as the cluster is idle. The order is that of a token ring, but a turn whose end is lost times out.
 */

import { compare } from "../../base/compare.js";
import type { NodeId } from "../../base/ids.js";
import type { Lifetime } from "../../base/lifetime.js";
import type { SmallPorts } from "./small-ports.js";

type Message = { readonly kind: "turn-began" | "turn-ended" };

/** The time that each node leaves to the one before it. A lagging node needs that long to start work, and to announce it. */
const STAGGER_MS = 750;
/** The nodes after this position share it, so that an idle cluster starts a search before refusing it. */
const LAST_POSITION = 3;
/** By then, the query or job has been announced, and counts as running in any case. */
const MAX_TURN_MS = 10_000;
/** A node has a position for at least this long after its last turn. Others do not wait for nodes that no client calls. */
const MEMORY_MS = 120_000;

export class Turns {
  readonly #ports: Pick<SmallPorts, "clock" | "driver">;
  readonly #turns = new Map<NodeId, { readonly beganAtMs: number; isOpen: boolean }>();
  #last: NodeId | undefined;
  #endedAtMs = Number.NEGATIVE_INFINITY;

  constructor(ports: Pick<SmallPorts, "clock" | "driver">) {
    this.#ports = ports;
  }

  /** The time since the last turn of any node ended, or 0 during a turn. */
  get sinceLastEndMs(): number {
    const nowMs = this.#ports.clock.nowMs();
    const isTaken = [...this.#turns.values()].some(
      ({ beganAtMs, isOpen }) => isOpen && nowMs - beganAtMs < MAX_TURN_MS,
    );
    return isTaken ? 0 : nowMs - this.#endedAtMs;
  }

  /** How long this node leaves an idle cluster to the nodes before it. The node that had the last turn waits longest. */
  get delayMs(): number {
    const { clock, driver } = this.#ports;
    // A large ring takes longer to go around. Nodes that dropped out of it while waiting would all rejoin at the same moment.
    const memoryMs = Math.max(MEMORY_MS, MAX_TURN_MS * this.#turns.size);
    for (const [node, { beganAtMs }] of this.#turns) if (clock.nowMs() - beganAtMs > memoryMs) this.#turns.delete(node);
    const ring = [...new Set([driver.self.id, ...this.#turns.keys()])].sort(compare);
    const next = this.#last === undefined ? 0 : ring.indexOf(this.#last) + 1;
    const position = (ring.indexOf(driver.self.id) - next + ring.length) % ring.length;
    return STAGGER_MS * Math.min(LAST_POSITION, position);
  }

  /** Takes a turn that lasts until `slot` ends. */
  take(slot: Lifetime): void {
    const { driver } = this.#ports;
    const announce = (message: Message): void => {
      this.receive(driver.self.id, message);
      driver.announce(message);
    };
    announce({ kind: "turn-began" });
    slot.own(() => announce({ kind: "turn-ended" }));
  }

  /** Ignores other kinds of messages. */
  receive(from: NodeId, message: unknown): void {
    const { kind }: Partial<Message> = Object(message);
    const [nowMs, turn] = [this.#ports.clock.nowMs(), this.#turns.get(from)];
    if (kind === "turn-began") {
      this.#turns.set(from, { beganAtMs: nowMs, isOpen: true });
      this.#last = from;
    } else if (kind === "turn-ended" && turn !== undefined) {
      turn.isOpen = false;
      this.#endedAtMs = nowMs;
    }
  }
}
