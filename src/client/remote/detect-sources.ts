import { compileGlob, preferExactMatch } from "../../base/glob.js";
import { nameList } from "../../base/name-list.js";
import {
  canonicalOrigins,
  fieldExamples,
  formatByName,
  PREFER_CANONICAL,
  shortName,
} from "../../engine/front/formats.js";
import { FULLY_NOTED_SQL } from "../../planner/canonical-notes.js";
import { withComputedExamples } from "../computed-examples.js";
import type { ClientOptions, DetectedFile } from "../query-client.js";
import { sourceOfInput } from "./bind-inputs.js";
import { runJob } from "./jobs.js";
import type { RoamingClient } from "./roaming-client.js";

/** Number of rows from which example values are taken. */
const EXAMPLE_ROWS = 100;

/** Describes each path of the sources. If several nodes have a file with that path, their counts are added up. */
export async function detectSources(client: RoamingClient, options: ClientOptions): Promise<DetectedFile[]> {
  const run = (input: string, sql: string) => runJob(client, { ...options, inputs: [input] }, { sql });
  const { files, omitted } = await client.sources(options.format);
  if (omitted > 0) options.observer?.onNote?.(`the cluster's listing is truncated: ${omitted} files are not checked`);
  const detected: DetectedFile[] = [];
  for (const source of options.inputs.map(sourceOfInput)) {
    // Fails like any query if the source is unknown, no file matches, or a node is missing.
    await run(source, "SELECT _file LIMIT 1");
    const [name, glob] = [source.slice(0, source.indexOf(":")), source.slice(source.indexOf(":") + 1)];
    const { matches } = compileGlob(glob);
    const matching = files.filter((file) => file.name === name && file.format !== "" && matches(file.path));
    for (const path of new Set(preferExactMatch(glob, matching, (file) => file.path).map((file) => file.path))) {
      const file = `${name}:${path}`;
      const copies = matching.filter((copy) => copy.path === path);
      const { lines, unparsed } = (await run(file, "SELECT count(*)")).table.counters;
      const { table, status } = await run(file, `${FULLY_NOTED_SQL} LIMIT ${EXAMPLE_ROWS}${PREFER_CANONICAL}`);
      const sample = table.rows.map(([line]) => Buffer.from(String(line)));
      const format = copies[0]?.format ?? "plain";
      const columns = await withComputedExamples(
        { columns: fieldExamples(formatByName(format), sample), canonical: canonicalOrigins(formatByName(format)) },
        { name: file, format, requested: options.format },
        (sql) => run(file, sql),
      );
      detected.push({
        file,
        format: [...new Set(copies.map(({ format }) => shortName(format)))].join(", "),
        lines,
        parsed: lines - unparsed,
        reason: `detected by ${nameList(copies.flatMap(({ holders }) => holders).sort())}`,
        ...columns,
        leftOut: undefined,
        hasOtherSampleCounts: false,
        notes: status.typedNotes,
      });
    }
  }
  return detected;
}
