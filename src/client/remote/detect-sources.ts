import { preferExactMatch } from "../../base/glob.js";
import { lazy } from "../../base/lazy.js";
import { compileLogGlob, exactGlobOf } from "../../base/log-glob.js";
import { nameList } from "../../base/name-list.js";
import { unrotatedPath } from "../../base/rotated-names.js";
import { PREFER_CANONICAL, shortName, splitZone } from "../../engine/front/formats.js";
import { NO_COUNTERS } from "../../job/result.js";
import { FULLY_NOTED_SQL } from "../../planner/canonical-notes.js";
import { withComputedExamples } from "../computed-examples.js";
import { EXIT, exitCodeOf } from "../exit-codes.js";
import type { ClientOptions, DetectedFile } from "../query-client.js";
import { lineCountsByFile, onlyInFile, parentsOf } from "./archive-members.js";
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
    const { matches } = compileLogGlob({ glob });
    const listed = files.filter((file) => file.name === name && file.format !== "");
    const countsByFile = lazy(() => lineCountsByFile((sql) => run(source, sql)));
    // An input that matches an archive reads its members.
    const inside = listed.filter(({ path }) => !matches(path) && parentsOf(path).some(matches));
    const counted = inside.length === 0 ? undefined : await countsByFile();
    const matching = listed.filter(({ path }) => matches(path) || counted?.has(`${name}:${path}`) === true);
    for (const path of new Set(preferExactMatch(glob, matching, (file) => file.path).map((file) => file.path))) {
      const file = `${name}:${path}`;
      const copies = matching.filter((copy) => copy.path === path);
      const hasRotations = listed.some((other) => other.path !== path && unrotatedPath(other.path) === path);
      const input = hasRotations ? exactGlobOf(file) : file;
      const own = await run(input, "SELECT count(*)").catch((error: unknown) => {
        if (path.includes("/") && exitCodeOf(error) === EXIT.input) return undefined;
        throw error;
      });
      const { lines, unparsed } = own?.table.counters ?? (await countsByFile()).get(file) ?? NO_COUNTERS;
      const query = (sql: string) => (own === undefined ? run(source, onlyInFile(sql, file)) : run(input, sql));
      const { table, status } = await query(`${FULLY_NOTED_SQL} LIMIT ${EXAMPLE_ROWS}${PREFER_CANONICAL}`);
      const sample = table.rows.map(([line]) => Buffer.from(String(line)));
      const format = copies[0]?.format ?? "plain";
      const columns = await withComputedExamples(sample, { name: file, format, requested: options.format }, query);
      detected.push({
        file,
        format: [...new Set(copies.map(({ format }) => shortName(format)))].join(", "),
        lines,
        parsed: lines - unparsed,
        reason: `detected by ${nameList(copies.flatMap(({ holders }) => holders).sort())}`,
        zone: zoneOf(copies),
        ...columns,
        leftOut: undefined,
        hasOtherSampleCounts: false,
        notes: status.typedNotes.filter((note) => own !== undefined || note.files.some((one) => one.endsWith(path))),
      });
    }
  }
  return detected;
}

/** Each holder decides the zone of its own copy. */
function zoneOf(
  copies: readonly { readonly format: string; readonly holders: readonly string[] }[],
): DetectedFile["zone"] {
  const zones = copies.map(({ format }) => splitZone(format).zone);
  if (zones.every((zone) => zone === undefined)) return undefined;
  const name = [...new Set(zones.map((zone) => zone ?? "UTC"))].join(", ");
  return { name, reason: `decided by ${nameList(copies.flatMap(({ holders }) => holders).sort())}` };
}
