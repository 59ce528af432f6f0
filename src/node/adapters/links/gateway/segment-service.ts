/** Serves `Link.Segments`: a restricted node's access to its own directory at this node's `--keep-in`. */

import { setTimeout as sleep } from "node:timers/promises";
import { status } from "@grpc/grpc-js";
import { assert } from "../../../../base/assert.js";
import { freeShareOf } from "../../../../base/disk-space.js";
import { getOrCreate } from "../../../../base/get-or-create.js";
import { decodeJson, encodeJson } from "../../../../base/json-bytes.js";
import { messageOf } from "../../../../base/message-of.js";
import { orElse } from "../../../../base/or-else.js";
import { clusterDestination } from "../../../../cluster/links/restricted-records.js";
import { keeperName, memberIn } from "../../../../cluster/member.js";
import type { RestrictedIdentity } from "../../../../credentials/restricted-identity.js";
import type { LinkServer, SegmentsRequest } from "../../../../generated/logmr/v1/link.js";
import { reserveShareOf } from "../../../../keep/disk-reserve.js";
import type { KeepSettings } from "../../../../keep/keep-settings.js";
import { keeperStore } from "../../../../keep/segments/keeper-store.js";
import { numbersOf } from "../../../../keep/segments/segment-format.js";
import type { SegmentOperation } from "../../../../keep/stores/cluster-store.js";
import { openDestination } from "../../../../keep/stores/destination.js";
import type { SegmentStore, StoredObject } from "../../../../keep/stores/segment-store.js";
import { monotonicMs } from "../../../../runtime/clock.js";
import { isNotFound } from "../../../../sources/files/walk-files.js";
import { loadZstd } from "../../../../sources/kept/zstd-codec.js";
import { FetchError } from "../../../../sources/objects/fetch-error.js";
import { FRAME_BYTES, framesOf } from "../../../../wire/frames.js";
import { ByteBudget } from "../byte-budget.js";
import type { Inspector } from "../guard/inspector.js";
import * as rule from "../guard/rules.js";
import { uploadedFooterOf } from "../guard/segment-rules.js";
import { endOf, writeTo } from "../link-protocol.js";
import type { Gateway } from "./gateway.js";
import { SegmentQuota } from "./segment-quota.js";

const MAX_OPERATION_BYTES = 4_096;
/** Merging ends with the segment that reaches 32 MiB. */
const MAX_SEGMENT_BYTES = 96 * 2 ** 20;
/** An upload holds its share of the budget for at most this long. */
const UPLOAD_TIMEOUT_MS = 600_000;
/** A node waits this many times as long as its footer has occupied the event loop. */
const PAUSE_FACTOR = 10;

const operationRule = rule.object<SegmentOperation>({
  kind: rule.oneOf(["check", "list", "read", "put", "delete"]),
  source: rule.text(64),
  object: rule.optional(
    rule.object<StoredObject>({
      // No other name can leave the node's directory.
      name: rule.refined(rule.text(64), (name) => numbersOf(name) !== undefined),
      bytes: rule.count(MAX_SEGMENT_BYTES),
      version: rule.matching(/^[ -~]{0,256}$/),
      archived: rule.dropped,
    }),
  ),
  start: rule.optional(rule.count(MAX_SEGMENT_BYTES)),
  end: rule.optional(rule.count(MAX_SEGMENT_BYTES)),
});

type SegmentsCall = Parameters<LinkServer["segments"]>[0];

interface OpenOperation extends SegmentOperation {
  readonly node: RestrictedIdentity;
  readonly store: SegmentStore;
  readonly content: AsyncIterable<SegmentsRequest>;
  readonly ended: AbortSignal;
}

interface Destination {
  readonly store: SegmentStore;
  readonly minFreeShare: number | undefined;
  /** By source and node. Each remembers which directory it uses. */
  readonly ofNodes: Map<string, SegmentStore>;
}

export class SegmentService {
  /** Set before the gateway starts. */
  inspector: Inspector | undefined;
  readonly #gateway: Gateway;
  readonly #budget = new ByteBudget(MAX_SEGMENT_BYTES + 32 * 2 ** 20);
  readonly #quota = new SegmentQuota();
  #destination: Destination | undefined;

  constructor(gateway: Gateway) {
    this.#gateway = gateway;
  }

  configure({ destination, encryption, minFreeShare }: KeepSettings): void {
    this.#destination =
      destination === undefined
        ? undefined
        : { store: openDestination(destination, { encryption }), minFreeShare, ofNodes: new Map() };
  }

  /** Never rejects. */
  async serve(call: SegmentsCall, node: RestrictedIdentity): Promise<void> {
    const [ended, content] = [endOf(call), call.iterator({ destroyOnReturn: false })];
    const fail = (code: status, details: string): unknown => call.emit("error", { code, details });
    const timer = setTimeout(() => fail(status.DEADLINE_EXCEEDED, "the operation took too long"), UPLOAD_TIMEOUT_MS);
    try {
      const { operation: json } = (await content.next()).value as SegmentsRequest;
      const operation = operationRule(
        orElse(() => decodeJson(json.subarray(0, MAX_OPERATION_BYTES)), undefined),
        "operation",
      );
      const store = this.#storeOf(node, operation.source);
      for await (const data of this.#run({ ...operation, node, store, content, ended }))
        await writeTo(call, { data }, ended);
      call.end();
    } catch (error) {
      const cause = error instanceof Error ? error.cause : undefined;
      const isMissing = isNotFound(error) || (cause instanceof FetchError && cause.fault === "missing");
      fail(isMissing ? status.NOT_FOUND : status.FAILED_PRECONDITION, messageOf(error));
    } finally {
      clearTimeout(timer);
    }
  }

  #storeOf(node: RestrictedIdentity, source: string): SegmentStore {
    const { view } = this.#gateway;
    const objection =
      this.#gateway.objectionTo(node) ??
      (node.sources.includes(source) ? undefined : "the node may not offer that source");
    if (objection !== undefined) throw new Error(objection);
    const own = memberIn(view, view.self)?.sources.find(({ name }) => name === source)?.keptIn;
    if (this.#destination === undefined || own === undefined || own !== clusterDestination(view, source))
      throw new Error(`this gateway does not keep "${source}"`);
    const keeper = keeperName({ ...node, restricted: { ...node, gateways: [] } });
    const { store, ofNodes } = this.#destination;
    return getOrCreate(ofNodes, `${source}/${keeper}`, () => keeperStore(store.below(source), keeper));
  }

  async *#run(operation: OpenOperation): AsyncGenerator<Buffer, void> {
    const { kind, store, object, start = 0, end = 0 } = operation;
    if (kind !== "read" || object === undefined) yield* framesOf(encodeJson((await this.#resultOf(operation)) ?? null));
    else
      for (let at = start; at < end; at += FRAME_BYTES)
        yield await store.read(object, at, Math.min(end, at + FRAME_BYTES));
  }

  async #resultOf({ kind, node, store, object, content, ended }: OpenOperation): Promise<unknown> {
    if (kind === "check") return void (await store.directories());
    if (kind === "list") return await store.list();
    if (object === undefined) throw new Error("the operation names no segment");
    if (kind === "delete") return await store.delete(object.name);
    // A restricted node cannot measure this disk and replace its oldest lines, so it gets none of the reserve.
    const disk = await this.#destination?.store.diskSpace?.();
    if (disk !== undefined && freeShareOf(disk) < reserveShareOf(disk, this.#destination?.minFreeShare))
      throw new Error("the disk of --keep-in is nearly full");
    return await this.#budget.within(node.id, object.bytes, ended, async () => {
      await this.#quota.take(store);
      const segment = Buffer.allocUnsafeSlow(object.bytes);
      let filled = 0;
      for await (const { data } of content) {
        if (data.copy(segment, filled) < data.length) throw new Error("the segment is longer than announced");
        filled += data.length;
      }
      if (filled < segment.length) throw new Error("the segment is shorter than announced");
      await this.#vet(node, object.name, segment);
      return await store.put(object.name, [segment]);
    });
  }

  async #vet(node: RestrictedIdentity, name: string, segment: Buffer): Promise<void> {
    const { inspector } = this;
    assert(inspector !== undefined, "the node has started");
    await loadZstd();
    const startedMs = monotonicMs();
    try {
      const footer = await uploadedFooterOf(name, segment).finally(() =>
        sleep(PAUSE_FACTOR * (monotonicMs() - startedMs)),
      );
      await inspector.vetFormats(node, footer?.streams.flatMap(({ format }) => format?.format ?? []) ?? []);
    } catch (error) {
      throw new Error(`${name} was refused, because this node ${inspector.faultOf(node, error) ?? messageOf(error)}`);
    }
  }
}
