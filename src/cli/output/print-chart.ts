/** `logmr query --output chart`. */

import { microsOf } from "../../base/unix-time.js";
import { buildCharts } from "../../charts/build-charts.js";
import { chartInput } from "../../charts/chart-input.js";
import type { TimeRange } from "../../client/query-client.js";
import { type Note, noteOf } from "../../job/note.js";
import type { LazyResultTable } from "../../job/result.js";
import { localTime } from "../../report/local-time.js";
import { terminalCharts } from "../../report/terminal/terminal-chart.js";
import { writeOutputFile } from "./output-file.js";
import { reportTerminal } from "./report-terminal.js";
import { standardOutput } from "./standard-streams.js";

const MAX_BARS = 30;

export interface ChartOutput {
  /** Writes the charts to a file, or to standard output. Absent if the result has none. */
  print?(file: string | undefined): Promise<void>;
  readonly notes: readonly Note[];
}

const noChart = (problem = ""): ChartOutput => ({ notes: [noteOf("no-chart", `printed a table, because ${problem}`)] });

/** `table` is the result of `sql` for the given range. */
export function chartOutput(sql: string, table: LazyResultTable, times: TimeRange): ChartOutput {
  if (table.rows.length === 0) return { notes: [] };
  const input = chartInput(sql, table, times, Date.now());
  if ("problem" in input) return noChart(input.problem);
  const [{ shape }, { timeZone }] = [input, times];
  const kind = shape.time !== null ? undefined : shape.labels.length > 0 ? "bar" : "stat";
  const offsetMs = (ms: number): number => Number(localTime(microsOf(ms), timeZone) - microsOf(ms)) / 1000;
  const built = buildCharts(input, { kind, topBars: MAX_BARS, offsetMs });
  if (built.charts.length === 0) return noChart(built.problem);
  return {
    notes: [],
    async print(file) {
      const terminal = reportTerminal(file === undefined ? standardOutput() : undefined);
      const text = terminalCharts(built.charts, { ...terminal, zoneName: timeZone ?? "UTC", offsetMs });
      if (file !== undefined) await writeOutputFile(file, () => [text]);
      else await new Promise<void>((resolve) => standardOutput().write(text, () => resolve()));
    },
  };
}
