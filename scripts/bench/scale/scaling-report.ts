/** Formats the scaling benchmark's results as terminal tables, Markdown and plots. */

import { formatByteSize } from "../../../src/base/byte-size.js";
import { spreadText } from "../local/measure.js";
import { textTable } from "../local/text-table.js";
import type { CostFigure } from "./cost.js";
import { linePlot } from "./line-plot.js";
import type { Series, Target } from "./parts.js";
import { efficiencyOf } from "./series.js";

export interface ScalingReport {
  /** For example, the CPU model and each node's quota. */
  readonly conditions: Readonly<Record<string, string | number>>;
  readonly series: readonly Series[];
  readonly bars: readonly Target[];
  readonly cost: readonly CostFigure[];
}

interface Table {
  readonly title: string;
  readonly header: readonly string[];
  readonly rows: readonly (readonly string[])[];
}

const SERIES_HEADER = [
  "nodes",
  "time",
  "speedup",
  "efficiency",
  "CPU",
  "CPU ratio",
  "read",
  "moved",
  "max : mean",
  "busy",
  "idle",
  "spans",
  "scans",
  "pulls",
  "merges",
  "rescanned",
  "repeated buckets",
];

const seconds = (value: number): string => `${value.toFixed(value < 10 ? 2 : 1)} s`;
const ratio = (value: number | null): string => (value === null || Number.isNaN(value) ? "" : value.toFixed(2));
const size = (bytes: number | null | undefined): string =>
  typeof bytes === "number" ? formatByteSize(Math.round(bytes)) : "";
const percent = (share: number): string => `${(100 * share).toFixed(0)}%`;

function seriesTable({ title, figures, control, smallerControls = [] }: Series): Table {
  const first = figures.find(({ nodes }) => nodes === 1);
  const all = [...figures, ...smallerControls, control ?? []].flat().sort((left, right) => left.nodes - right.nodes);
  const rows = all.map((figure) => {
    const efficiency = first === undefined ? Number.NaN : efficiencyOf(figure, first);
    const cpu = figure.cpuSeconds / (first?.cpuSeconds ?? Number.NaN);
    return [
      `${figure.nodes}${figures.includes(figure) ? "" : ", control"}`,
      seconds(figure.seconds) + spreadText(figure.trialSeconds ?? []),
      ratio(efficiency * figure.nodes),
      ratio(efficiency),
      seconds(figure.cpuSeconds),
      ratio(cpu),
      size(figure.readBytes),
      size(figure.movedBytes),
      ratio(figure.mostReceived),
      `${percent(figure.leastBusy)} to ${percent(figure.mostBusy)}`,
      figure.idle === undefined ? "" : percent(figure.idle),
      ...(["spans", "scans", "pulls", "merges"] as const).map((name) => `${figure.events?.[name] ?? ""}`),
      figure.events?.rescanned === undefined ? "" : percent(figure.events.rescanned),
      `${figure.events?.repeatedBuckets ?? ""}`,
    ];
  });
  return { title, header: SERIES_HEADER, rows };
}

function costTable(cost: readonly CostFigure[]): Table {
  const queries = [...new Set(cost.map(({ question }) => question))];
  const competitors = [...new Set(cost.map(({ contender, cores }) => `${contender}\t${cores}`))];
  const rows = competitors.map((key) => {
    const [name = "", cores = ""] = key.split("\t");
    const figures = queries.map((query) =>
      cost.find((one) => one.question === query && `${one.contender}\t${one.cores}` === key),
    );
    const cells = figures.flatMap((figure) =>
      figure === undefined ? ["", ""] : [seconds(figure.seconds), seconds(figure.cpuSeconds)],
    );
    return [name, Number(Number(cores).toFixed(2)).toString(), ...cells];
  });
  const header = ["", "cores", ...queries.flatMap((query) => [query, "CPU"])];
  return { title: "Compared with single-machine tools", header, rows };
}

function tablesOf({ series, bars, cost }: ScalingReport): readonly Table[] {
  return [
    ...series.map(seriesTable),
    ...(cost.length === 0 ? [] : [costTable(cost)]),
    {
      title: "Targets",
      header: ["", "target", "measured", ""],
      rows: bars.map(({ name, bar, figure, holds }) => [name, bar, figure, bar === "" ? "" : holds ? "met" : "missed"]),
    },
  ];
}

export function terminalReport(report: ScalingReport): string {
  const conditions = Object.entries(report.conditions).map(([name, value]) => `${name}: ${value}`);
  const tables = tablesOf(report).map(({ title, header, rows }) => `${title}\n\n${textTable(header, rows)}`);
  return `${conditions.join("; ")}\n\n${tables.join("\n\n")}\n`;
}

export function markdownReport(report: ScalingReport): string {
  const conditions = Object.entries(report.conditions).map(([name, value]) => `- ${name}: ${value}`);
  const tables = tablesOf(report).map(({ title, header, rows }) => {
    const line = (cells: readonly string[]): string => `| ${cells.join(" | ")} |`;
    return [`### ${title}`, "", line(header), line(header.map(() => "---")), ...rows.map(line)].join("\n");
  });
  const plots = Object.keys(plotsOf(report)).map((name) => `![${name.replace(".svg", "")}](${name})`);
  return `${[conditions.join("\n"), ...plots, ...tables].join("\n\n")}\n`;
}

/** Merges two reports. Figures in `latest` take precedence. */
export function mergeReports(earlier: ScalingReport, latest: ScalingReport): ScalingReport {
  const titles = new Set(latest.series.map(({ title }) => title));
  const names = new Set(latest.bars.map(({ name }) => name));
  return {
    conditions: { ...latest.conditions, parts: "measured in separate runs" },
    series: [...latest.series, ...earlier.series.filter(({ title }) => !titles.has(title))],
    bars: [...latest.bars, ...earlier.bars.filter(({ name }) => !names.has(name))],
    cost: latest.cost.length > 0 ? latest.cost : earlier.cost,
  };
}

/** Returns SVG text by file name. */
export function plotsOf({ series }: ScalingReport): Readonly<Record<string, string>> {
  const plotted = series.flatMap(({ title, figures }) => {
    const [first] = figures;
    if (first?.nodes !== 1) return [];
    return [{ name: title, figures: figures.map((one) => ({ nodes: one.nodes, value: efficiencyOf(one, first) })) }];
  });
  if (plotted.length === 0) return {};
  const points = (pick: (nodes: number, efficiency: number) => number) =>
    plotted.map(({ name, figures }) => ({
      name,
      points: figures.map(({ nodes, value }) => ({ x: nodes, y: pick(nodes, value) })),
    }));
  return {
    "speed-up.svg": linePlot({
      title: "Speedup over one node",
      xTitle: "nodes",
      yTitle: "speedup",
      ideal: (nodes) => nodes,
      series: points((nodes, efficiency) => nodes * efficiency),
    }),
    "efficiency.svg": linePlot({
      title: "Efficiency",
      xTitle: "nodes",
      yTitle: "speedup per node",
      ideal: () => 1,
      series: points((_, efficiency) => efficiency),
    }),
  };
}
