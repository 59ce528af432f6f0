import { describe, expect, it } from "vitest";
import { nodeId, type VertexKey } from "../../../src/base/ids.js";
import { retiredRecord, type View } from "../../../src/cluster/member.js";
import { protocolWith } from "../../../src/cluster/protocol.js";
import { Inbox } from "../../../src/node/driver/inbox.js";
import { PreviewEffects, type PreviewRequester } from "../../../src/node/driver/preview-effects.js";
import { VertexWorker } from "../../../src/node/driver/vertex-worker.js";
import { ToyExecutor, type ToyOptions } from "../../sim/toy-engine.js";
import { manifestOf, memberOf, viewOf } from "../cluster/cluster-cores.js";
import { vertexNamed } from "../cluster/reduction-node.js";
import { forbidden, singleNodePorts } from "./single-node-ports.js";

const manifest = manifestOf([1, 1]);
const question = { manifest, vertex: vertexNamed("f1.0"), root: null, withinMs: 1000 };

/** Previews on a node whose merges never finish. */
function previews() {
  const reported: string[] = [];
  const options: ToyOptions = {
    clock: { nowMs: () => 0, wallMs: () => 0, setTimer: forbidden },
    ...{ self: nodeId("a"), files: [], spanLevel: manifest.spanLevel, taskMs: () => 0 },
  };
  const pool = new ToyExecutor(options);
  const ports = singleNodePorts(options, {
    ...{ threads: 1, slices: pool.slices, scan: forbidden, finish: forbidden },
    merge: (_map, partials) => {
      reported.push(`merge ${partials.length}`);
      return () => reported.push("merge cancelled");
    },
  });
  const config = { self: memberOf("a"), seeds: [], protocol: protocolWith(), scanSlots: 1, isDurable: false };
  const worker = new VertexWorker(ports, config, () => true);
  const inbox = new Inbox(
    ({ input }) => reported.push(input.kind),
    () => undefined,
  );
  const retired = retiredRecord(memberOf("b"), { by: "a", atMs: 0 });
  const alone = viewOf("a", "a");
  const view = (): View => ({ ...alone, members: [...alone.members, retired] });
  const effects = new PreviewEffects({ ports, config, inbox, worker, view, recordOf: () => undefined });
  const keys = ["first", "second"].map((name) => name as VertexKey);
  for (const [at, key] of keys.entries()) worker.receive(key, manifest, Uint8Array.of(at), []);
  const peer: PreviewRequester = {
    kind: "peer",
    responder: {
      ...{ progress: forbidden, places: forbidden, fail: forbidden },
      partial: (partial, { coveredBytes }) => reported.push(`sent ${partial} of ${coveredBytes}`),
    },
  };
  const ready = (count: number): void =>
    effects.ready({ kind: "preview-ready", asker: 7, manifest, keys: keys.slice(0, count), doneBytes: 5 });
  return { told: reported, effects, peer, ready };
}

describe("A preview", () => {
  it("is sent to a peer unchanged if it is a single value", () => {
    const { told: reported, effects, peer, ready } = previews();
    const withdraw = effects.ask(7, peer, question);
    ready(1);
    withdraw();
    expect(reported).toEqual(["preview", "sent 0 of 5"]);
  });

  it("is merged only while a requester waits for it", () => {
    const { told: reported, effects, peer, ready } = previews();
    const withdraw = effects.ask(7, peer, question);
    ready(2);
    withdraw();
    withdraw();
    ready(2);
    expect(reported).toEqual(["preview", "merge 2", "preview-gone", "merge cancelled"]);
  });

  it("is not requested from a retired member, which has no address", () => {
    const { told: reported, effects } = previews();
    const { vertex } = question;
    const key = "third" as VertexKey;
    effects.pull({ kind: "preview-pull", pull: 1, from: nodeId("b"), manifest, vertex, key, previewMs: 1 });
    expect(reported).toEqual(["preview-answered"]);
  });
});
