import { beforeEach, describe, expect, test } from "vitest";
import type { KeeperStatus } from "../../../src/keep/keeper-status.js";
import { keepMetrics } from "../../../src/node/adapters/metrics/keep-metrics.js";
import { meteredExchange, meteredExecutor } from "../../../src/node/adapters/metrics/metered-ports.js";
import { NodeMetrics } from "../../../src/node/adapters/metrics/node-metrics.js";
import type { Exchange, ExchangeHandlers, PullEvents, PullResponder } from "../../../src/ports/exchange.js";
import type { Executor } from "../../../src/ports/executor.js";

const DISK = { freeBytes: 25, totalBytes: 100, storeBytes: { records: 3, vertices: 4 } };
const HEADER_BYTES = 64;

let metrics: NodeMetrics;
beforeEach(() => {
  metrics = new NodeMetrics("1.2.3", () => DISK);
});

/** The value of one series, as a scraper reads it. */
async function sampleOf(series: string): Promise<number | undefined> {
  const line = (await metrics.text()).split("\n").find((text) => text.startsWith(`${series} `));
  return line === undefined ? undefined : Number(line.slice(series.length + 1));
}

/** The header of a partial over the given number of lines. */
function partialOf(lines: bigint, unparsed: bigint): Uint8Array {
  const partial = new Uint8Array(HEADER_BYTES);
  const view = new DataView(partial.buffer);
  view.setBigUint64(24, lines, true);
  view.setBigUint64(40, unparsed, true);
  return partial;
}

describe("The metrics of a node", () => {
  test("report its disk before the node is serving, and omit what is not known yet", async () => {
    expect(await sampleOf('logmr_disk_bytes{kind="free"}')).toBe(25);
    expect(await sampleOf('logmr_store_bytes{content="vertices"}')).toBe(4);
    expect(await sampleOf('logmr_members{state="alive"}')).toBeUndefined();
  });

  test("count the lines of a scan, and forward its result", async () => {
    const handle = { encoded: () => partialOf(10n, 2n), skipped: [{ file: 0, start: 0, end: 9 }] };
    const pool = {
      threads: 1,
      scan: (_task: unknown, events: { onDone(result: unknown): void }) => events.onDone(handle),
    };
    const results: unknown[] = [];
    meteredExecutor(pool as unknown as Executor, metrics).scan({} as never, {
      onDone: (result) => results.push(result),
      onFailed: () => expect.unreachable(),
    });
    expect(results).toEqual([handle]);
    expect(await sampleOf("logmr_scanned_lines_total")).toBe(10);
    expect(await sampleOf("logmr_unparsed_lines_total")).toBe(2);
    expect(await sampleOf("logmr_quarantined_ranges_total")).toBe(1);
    expect(await sampleOf('logmr_work_duration_seconds_count{kind="scan"}')).toBe(1);
  });

  test("count failed pulls by reason", async () => {
    const exchange = {
      pull: (_from: unknown, _request: unknown, events: PullEvents) => events.onFailure("unreachable", "gone"),
    };
    const failures: string[] = [];
    meteredExchange(exchange as unknown as Exchange, metrics).pull({} as never, {} as never, {
      onProgress: () => undefined,
      onPartial: () => expect.unreachable(),
      onFailure: (failure, detail) => failures.push(`${failure}: ${detail}`),
    });
    expect(failures).toEqual(["unreachable: gone"]);
    expect(await sampleOf('logmr_pull_duration_seconds_count{outcome="unreachable"}')).toBe(1);
    expect(await sampleOf('logmr_pull_duration_seconds_count{outcome="partial"}')).toBe(0);
  });

  test("count the pulls served to other nodes, and the cache hits", async () => {
    let served: ExchangeHandlers | undefined;
    const exchange = {
      start: (handlers: ExchangeHandlers) => {
        served = handlers;
      },
    };
    const handlers = {
      onPull: (_request: unknown, responder: PullResponder) => {
        responder.partial(new Uint8Array(7), { isFound: true });
        return () => undefined;
      },
    };
    meteredExchange(exchange as unknown as Exchange, metrics).start(handlers as unknown as ExchangeHandlers);
    const sent: Uint8Array[] = [];
    served?.onPull({} as never, { partial: (bytes: Uint8Array) => sent.push(bytes) } as unknown as PullResponder);
    expect(sent).toHaveLength(1);
    expect(await sampleOf("logmr_sent_bytes_total")).toBe(7);
    expect(await sampleOf('logmr_pulls_served_total{outcome="found"}')).toBe(1);
  });
});

describe("The metrics of a keeper", () => {
  const status: KeeperStatus = {
    ...{ source: "web", delayMs: 10_000 },
    ...{
      oldestMs: 20_000,
      watermarkMs: 90_000,
      storedBytes: 7,
      spoolBytes: 3,
      rules: [],
      pause: undefined,
      problems: [],
      gaps: [],
    },
  };

  test.each<[Partial<KeeperStatus>, string]>([
    [{}, 'logmr_keep_watermark_age_seconds{source="web"} 10'],
    [{ watermarkMs: undefined }, 'logmr_keep_watermark_age_seconds{source="web"} 60'],
    [{ watermarkMs: 0 }, 'logmr_keep_watermark_age_seconds{source="web"} 60'],
    [{}, 'logmr_keep_oldest_age_seconds{source="web"} 80'],
    [{}, 'logmr_keep_spool_bytes{source="web"} 3'],
    [{ gaps: [{ kind: "downtime", fromMs: 1, toMs: 2 }] }, 'logmr_keep_gaps{source="web"} 1'],
    [{ problems: ["403"] }, 'logmr_keep_failing{source="web"} 1'],
    [{ pause: "disk-full" }, 'logmr_keep_paused{source="web",reason="disk-full"} 1'],
  ])("with %j include %s", async (changes, series) => {
    expect((await keepMetrics([{ ...status, ...changes }], 40_000, 100_000).metrics()).split("\n")).toContain(series);
  });

  test("omit the sources that the caller may not read", async () => {
    const text = await new NodeMetrics("", () => DISK, { statuses: [status, { ...status, source: "pay" }] }).text([
      "web",
    ]);
    expect(text).toContain('source="web"');
    expect(text).not.toContain('source="pay"');
  });
});
