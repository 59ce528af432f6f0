import { describe, expect, it } from "vitest";
import { allowedCpus } from "../bench/scale/cpus.js";
import { eventsBetween, totalsOf } from "../bench/scale/events.js";
import { clusterQuery, largeGroupBy, mapHeavy } from "../bench/scale/jobs.js";
import type { Trial } from "../bench/scale/limited-cluster.js";
import { linePlot, niceCeiling } from "../bench/scale/line-plot.js";
import {
  markdownReport,
  mergeReports,
  plotsOf,
  type ScalingReport,
  terminalReport,
} from "../bench/scale/scaling-report.js";
import { cohortsOf, efficiencyOf, figureOf, harmonicMean, meanOf } from "../bench/scale/series.js";
import { parseSockets, receivedAmong } from "../bench/scale/traffic.js";

const trial = (seconds: number, cpuSeconds: readonly number[], receivedBytes?: readonly number[]): Trial => ({
  seconds,
  cpuSeconds,
  readBytes: 4096 * seconds,
  receivedBytes,
  answer: "[]",
});

describe("A figure from several trials", () => {
  it("has their medians, their traffic, and the busy nodes", () => {
    const trials = [trial(10, [1, 2], [300, 100]), trial(20, [2, 3], [0, 0]), trial(16, [1, 2], [600, 200])];
    expect(figureOf(2, trials, 0.25)).toEqual({
      nodes: 2,
      trials: 3,
      trialSeconds: [10, 20, 16],
      seconds: 16,
      cpuSeconds: 3,
      readBytes: 65_536,
      movedBytes: 400,
      mostReceived: 1.5,
      idle: 0.5,
      leastBusy: 0.4,
      mostBusy: 0.6,
    });
  });

  it("has unknown traffic if any trial does", () => {
    const { movedBytes, mostReceived } = figureOf(2, [trial(1, [1, 1], [1, 1]), trial(1, [1, 1])], 1);
    expect([movedBytes, mostReceived]).toEqual([null, null]);
  });

  it("is rejected if the trials gave different results", () => {
    expect(() => figureOf(1, [trial(1, [1]), { ...trial(1, [1]), answer: "[[1]]" }], 1)).toThrow("the results differ");
  });

  it.each([
    [12.5, 1],
    [25, 0.5],
  ] as const)("of work that takes 8 nodes %d s and one node 100 s has efficiency %d", (seconds, expected) => {
    const [first, last] = [figureOf(1, [trial(100, [1])], 1), figureOf(8, [trial(seconds, [1])], 1)];
    expect(efficiencyOf(last, first)).toBe(expected);
  });
});

describe("Clusters of several sizes", () => {
  it.each([
    [[1], [[1, 1, 1, 1, 1, 1, 1, 1]]],
    [
      [1, 8],
      [[1, 1, 1, 1, 1, 1, 1, 1], [8]],
    ],
    [
      [1, 4, 8],
      [[1, 1, 1, 1, 4], [8]],
    ],
    [
      [1, 2, 4, 8],
      [[1, 1, 2, 4], [8]],
    ],
  ])("such as %j always fill the machine, side by side if possible", (sizes, expected) => {
    expect(cohortsOf(sizes)).toEqual(expected);
  });
});

describe("Jobs of one round", () => {
  it("are averaged into one trial", () => {
    const jobs = [trial(10, [1, 2], [300, 100]), trial(20, [2, 4], [100, 0])];
    expect(meanOf(jobs)).toEqual(trial(15, [1.5, 3], [200, 50]));
  });

  it("on a fast and a slow CPU each get their combined speed", () => {
    expect(meanOf([trial(10, [1]), trial(30, [3])], harmonicMean)).toEqual(trial(15, [1.5]));
  });

  it("have unknown traffic if any of them does", () => {
    expect(meanOf([trial(1, [1], [1]), trial(1, [1])]).receivedBytes).toBeUndefined();
  });

  it("must have the same result", () => {
    expect(() => meanOf([trial(1, [1]), { ...trial(1, [1]), answer: "[[1]]" }])).toThrow("the results differ");
  });
});

describe("Repeated work", () => {
  const page = (scanned: number, merges: number): string =>
    `# HELP x\nlogmr_scanned_bytes_total ${scanned}\nlogmr_bucket_merges_total{buckets="4"} ${merges}\n`;
  const between = (after: readonly string[]) =>
    eventsBetween(totalsOf([page(100, 3), page(0, 1)]), totalsOf(after), { spans: 2, bytes: 1000 });

  it("is what all nodes did beyond one pass over the input and the buckets", () => {
    expect(between([page(850, 6), page(750, 4)])).toMatchObject({ rescanned: 0.5, repeatedBuckets: 2 });
  });

  it("names no buckets if the job had none", () => {
    expect(between([page(600, 3), page(500, 1)])).toMatchObject({ rescanned: 0, repeatedBuckets: undefined });
  });
});

describe("The usable CPUs", () => {
  it.each([
    ["0-1", [0, 1]],
    ["3", [3]],
    ["0,4-6,9", [0, 4, 5, 6, 9]],
  ])("are read from a list such as %s", (list, expected) => {
    expect(allowedCpus(`Cpus_allowed:\tff\nCpus_allowed_list:\t${list}\nMems_allowed_list:\t7\n`)).toEqual(expected);
  });
});

describe("Queries", () => {
  it("have a different plan on each call", () => {
    for (const makeQuery of [mapHeavy, largeGroupBy]) expect(makeQuery("*.log")).not.toBe(makeQuery("*.log"));
    expect(clusterQuery("SELECT status FROM logs GROUP BY status", "a.log")).toMatch(
      /^SELECT status FROM 'web:a\.log' WHERE status <> \d{4} GROUP BY status$/,
    );
  });
});

const SOCKETS = `0      0      127.0.0.1:1000 127.0.0.1:2000 users:(("node",pid=10,fd=46))
\t bbr wscale:10,10 bytes_sent:5 bytes_received:700 segs_out:2
ESTAB 0 379 127.0.0.1:2000 127.0.0.1:1000 users:(("node",pid=20,fd=33),("node",pid=20,fd=34))
\t bbr wscale:10,10 bytes_received:5
0      0      127.0.0.1:2001 127.0.0.1:9999 users:(("node",pid=20,fd=35))
\t cubic bytes_received:123456
0      0      127.0.0.1:9999 127.0.0.1:2001 users:(("client",pid=30,fd=3))
\t cubic bytes_sent:123456
`;

describe("Traffic", () => {
  it("is read from the kernel's per-socket statistics", () => {
    expect(parseSockets(SOCKETS).map(({ pid, receivedBytes }) => [pid, receivedBytes])).toEqual([
      [10, 700],
      [20, 5],
      [20, 123456],
      [30, 0],
    ]);
  });

  it("counts only connections between two of the processes", () => {
    expect([...receivedAmong([10, 20], parseSockets(SOCKETS))]).toEqual([
      [10, 700],
      [20, 5],
    ]);
  });
});

describe("A line plot", () => {
  it.each([
    [0.9, 1],
    [1, 1],
    [1.2, 2],
    [7.4, 10],
    [34, 50],
  ])("has an axis for %d up to %d", (value, expected) => {
    expect(niceCeiling(value)).toBe(expected);
  });

  it("places doubled values of x at equal distances, and escapes its texts", () => {
    const svg = linePlot({
      title: "a < b",
      xTitle: "nodes",
      yTitle: "y",
      ideal: () => 1,
      series: [{ name: "one & all", points: [1, 2, 4].map((x) => ({ x, y: 1 })) }],
    });
    const coordinates = [...svg.matchAll(/<circle cx="([\d.]+)" cy="48\.0"/g)].map(([, x]) => Number(x));
    expect(coordinates).toHaveLength(3);
    expect((coordinates[1] ?? 0) - (coordinates[0] ?? 0)).toBeCloseTo((coordinates[2] ?? 0) - (coordinates[1] ?? 0), 0);
    expect(svg).toContain("a &lt; b");
    expect(svg).toContain("one &amp; all");
  });
});

const REPORT: ScalingReport = {
  conditions: { processor: "2 × some" },
  series: [
    {
      title: "map-heavy",
      figures: [
        figureOf(1, [trial(80, [16])], 0.2),
        figureOf(8, [trial(12.5, Array(8).fill(2.5), Array(8).fill(1024))], 0.2),
      ],
    },
  ],
  bars: [{ name: "efficiency at 8 nodes", bar: "≥ 0.85", figure: "0.80", holds: false }],
  cost: [
    { question: "count by status", contender: "mawk", cores: 1, seconds: 1.5, cpuSeconds: 1.4 },
    { question: "count by status", contender: "8 nodes", cores: 1.76, seconds: 0.5, cpuSeconds: 0.8 },
  ],
};

describe("The scaling report", () => {
  it("shows speedup, efficiency and CPU time compared with one node", () => {
    const [line = ""] = terminalReport(REPORT).match(/^8 .*$/m) ?? [];
    expect(line.split(/\s{2,}/)).toEqual([
      "8",
      "12.5 s",
      "6.40",
      "0.80",
      "20.0 s",
      "1.25",
      "50.0 KiB",
      "8.0 KiB",
      "1.00",
      "100% to 100%",
      "0%",
    ]);
  });

  it("says which targets are missed", () => {
    expect(terminalReport(REPORT)).toMatch(/efficiency at 8 nodes\s+≥ 0.85\s+0.80\s+missed/);
  });

  it("keeps earlier measurements that it did not repeat", () => {
    const [series] = REPORT.series;
    const now: ScalingReport = {
      conditions: { processor: "2 × other" },
      series: [{ title: "large group-by", figures: series?.figures ?? [] }],
      bars: [{ name: "efficiency at 8 nodes", bar: "≥ 0.85", figure: "0.90", holds: true }],
      cost: [],
    };
    const joined = mergeReports(REPORT, now);
    expect(joined.series.map(({ title }) => title)).toEqual(["large group-by", "map-heavy"]);
    expect(joined.bars).toEqual(now.bars);
    expect(joined.cost).toBe(REPORT.cost);
    expect(joined.conditions).toMatchObject({ processor: "2 × other" });
  });

  it("has a table for each series, the tools and the bars", () => {
    expect(markdownReport(REPORT).match(/^### .*$/gm)).toEqual([
      "### map-heavy",
      "### Compared with single-machine tools",
      "### Targets",
    ]);
    expect(markdownReport(REPORT)).toContain("| mawk | 1 | 1.50 s | 1.40 s |");
    expect(Object.keys(plotsOf(REPORT))).toEqual(["speed-up.svg", "efficiency.svg"]);
  });
});
