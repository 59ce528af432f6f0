/** Carries alert messages over the peer network, in pieces that fit its message size limit. */

import type { NodeId } from "../../base/ids.js";
import type { AlertMessage } from "../../cluster/alerts/alert-events.js";
import type { PeerNetwork } from "../../ports/peer-network.js";
import { CONTROL_TAGS } from "../control-tags.js";
import { SideChannel } from "../side-channel.js";

/** A character takes at most three bytes, and a control message at most 64 KiB. */
const PIECE_CHARACTERS = 20_000;
/** More pieces would overflow the connection's queue. */
const MAX_PIECES = 200;

interface Piece {
  /** Numbers the sender's messages. */
  readonly id: number;
  readonly index: number;
  readonly count: number;
  readonly text: string;
}

export class AlertChannel {
  readonly #channel: SideChannel<Piece>;
  /** The incomplete message of each peer. A message with a lost piece is dropped, and a later sync repairs the loss. */
  readonly #incomplete = new Map<NodeId, { readonly id: unknown; readonly texts: Map<number, string> }>();
  #lastId = 0;

  constructor(network: PeerNetwork, onMessage: (from: NodeId, message: AlertMessage) => void) {
    this.#channel = new SideChannel(network, CONTROL_TAGS.alerts, {
      onConnected: (peer) => this.#incomplete.delete(peer),
      onMessage: (from, { id, index, count, text }) => {
        if (typeof text !== "string" || typeof index !== "number" || index >= MAX_PIECES) return;
        const earlier = this.#incomplete.get(from);
        const texts = earlier !== undefined && earlier.id === id ? earlier.texts : new Map<number, string>();
        if (texts.set(index, text).size !== count) {
          this.#incomplete.set(from, { id, texts });
          return;
        }
        if (texts === earlier?.texts) this.#incomplete.delete(from);
        const json = Array.from({ length: texts.size }, (_, at) => texts.get(at)).join("");
        for (const message of decode(json)) onMessage(from, message);
      },
    });
  }

  /** The network for all other users. */
  get network(): PeerNetwork {
    return this.#channel.network;
  }

  send(to: NodeId, message: AlertMessage): void {
    const json = JSON.stringify(message);
    const count = Math.ceil(json.length / PIECE_CHARACTERS);
    this.#lastId += 1;
    for (let index = 0; index < count && count <= MAX_PIECES; index += 1) {
      const text = json.slice(index * PIECE_CHARACTERS, (index + 1) * PIECE_CHARACTERS);
      this.#channel.send(to, { id: this.#lastId, index, count, text });
    }
  }
}

/** Returns nothing for a malformed message. */
function decode(json: string): readonly AlertMessage[] {
  try {
    const message = JSON.parse(json) as AlertMessage;
    const isValid =
      message.kind === "digest" ||
      message.kind === "stored" ||
      (message.kind === "index" && message.digests.every(Array.isArray)) ||
      (message.kind === "entries" && Array.isArray(message.entries) && Array.isArray(message.wants ?? []));
    return isValid ? [message] : [];
  } catch {
    return [];
  }
}
