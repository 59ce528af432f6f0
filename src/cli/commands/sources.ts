/** `logmr sources`: lists a cluster's logs, with their sizes, times and nodes. */

import { Command, Option } from "commander";
import { formatByteSize } from "../../base/byte-size.js";
import { counted } from "../../base/counted.js";
import {
  type FileFigures,
  groupByLog,
  hasManyHolders,
  type LogFiles,
  listedTime,
  type Totals,
  totalsOf,
} from "../../base/log-totals.js";
import { nameList } from "../../base/name-list.js";
import { unrotatedPath } from "../../base/rotated-names.js";
import { safeText } from "../../base/safe-text.js";
import { unreachableNote, withNode } from "../../client/remote/connect.js";
import { shortName } from "../../engine/front/formats.js";
import {
  type ListingColumn,
  type ListingFormat,
  listingFormat,
  listingOutputOption,
  listingText,
  nodeOption,
} from "../options/listing.js";
import { GROUP } from "../options/option-groups.js";
import { userZone } from "../options/user-zone.js";
import { localTimeText } from "../output/local-times.js";
import { wrappedFor } from "../output/print-message.js";
import { printNotes } from "../output/result-notes.js";
import { standardOutput } from "../output/standard-streams.js";

const shortTime = (time: string | null): string => (time === null ? "" : localTimeText(time, userZone()));

interface ListedFile extends FileFigures {
  readonly name: string;
  readonly path: string;
  /** Names of the nodes that have the file, or of the absent node that kept it. */
  readonly holders: readonly string[];
  readonly format: string;
  readonly shared: boolean;
  /** Size of an unfinished last line, which queries skip. */
  readonly tailBytes: number;
  /** Set for a live file of a source that is being kept. */
  readonly keeping?: true;
}

interface Flags {
  readonly node?: string;
  readonly output?: ListingFormat;
  readonly files?: boolean;
}

const formatName = ({ format }: { readonly format: string }): string => (format === "" ? "" : shortName(format));

const TIME_COLUMNS: readonly ListingColumn<Pick<Totals, "firstTime" | "lastTime">>[] = [
  { name: "first line", type: "string", value: ({ firstTime }) => shortTime(firstTime), dropOrder: 3 },
  { name: "last line", type: "string", value: ({ lastTime }) => shortTime(lastTime), dropOrder: 5 },
];

const FILE_COLUMNS: readonly ListingColumn<ListedFile>[] = [
  { name: "name", type: "string", value: (file) => file.name },
  { name: "path", type: "string", value: (file) => file.path },
  { name: "bytes", type: "i64", value: (file) => BigInt(file.bytes) },
  { name: "format", type: "string", value: formatName, dropOrder: 2 },
  { name: "shared", type: "bool", value: (file) => file.shared, dropOrder: 1 },
  { name: "holders", type: "string", value: (file) => file.holders.join(" ") },
  { name: "kept", type: "bool", value: (file) => file.kept, dropOrder: 4 },
  ...TIME_COLUMNS,
];

const LOG_COLUMNS: readonly ListingColumn<LogFiles<ListedFile>>[] = [
  { name: "name", type: "string", value: (log) => log.current.name },
  { name: "path", type: "string", value: (log) => log.current.path },
  { name: "files", type: "i64", value: (log) => BigInt(log.files.length), dropOrder: 4 },
  { name: "size", type: "string", value: (log) => formatByteSize(log.bytes) },
  ...TIME_COLUMNS,
  { name: "format", type: "string", value: formatName, dropOrder: 2 },
  {
    name: "holders",
    type: "string",
    value: (log) => (hasManyHolders([log]) ? nameList(log.holders) : log.holders.join(" ")),
  },
];

/** Returns a line such as `web: 1.2 GiB in 40 files, from 2026-03-01 00:00:02 to 2026-03-02 10:15:00 UTC`. */
function summaryOf(name: string, files: readonly ListedFile[], isPartial: boolean): string {
  const { bytes, keptBytes, firstTime, lastTime } = totalsOf(files);
  const size = `${isPartial ? "at least " : ""}${formatByteSize(bytes)}`;
  const kept = keptBytes === 0 ? "" : ` (${formatByteSize(keptBytes)} from kept logs)`;
  const times =
    firstTime && lastTime ? `, from ${shortTime(firstTime)} to ${shortTime(lastTime)} ${userZone() ?? "UTC"}` : "";
  return `${safeText(name)}: ${size} in ${counted(files.length, "file")}${kept}${times}\n`;
}

/** A large cluster may have a log for each of its pods. */
const MAX_LISTED_LOGS = 50;

/** A table with a row for each log, and a summary of each source. */
function logsText(files: readonly ListedFile[], isPartial: boolean): string {
  const logs = groupByLog(files, ({ name, path }) => ({
    name: `${name}:${path}`,
    log: `${name}:${unrotatedPath(path)}`,
  }));
  const filesOf = (source: string): readonly ListedFile[] => files.filter(({ name }) => name === source);
  const summaries = [...new Set(files.map(({ name }) => name))].map((name) =>
    summaryOf(name, filesOf(name), isPartial),
  );
  const isCut = logs.length > MAX_LISTED_LOGS && hasManyHolders(files);
  if (isCut)
    summaries.push(
      `These are the ${MAX_LISTED_LOGS} largest of ${logs.length} logs. To list every file, pass --files.\n`,
    );
  const shown = isCut ? logs.toSorted((left, right) => right.bytes - left.bytes).slice(0, MAX_LISTED_LOGS) : logs;
  return `${listingText(shown, LOG_COLUMNS, "table", standardOutput())}${files.length === 0 ? "" : "\n"}${wrappedFor(standardOutput(), summaries.join(""), 2)}`;
}

export function sourcesCommand(): Command {
  return new Command("sources")
    .addOption(nodeOption())
    .addOption(listingOutputOption())
    .addOption(
      new Option("--files", "list every file in the table, as in JSON, instead of one row per log").helpGroup(
        GROUP.output,
      ),
    )
    .action(async (flags: Flags) => {
      const { files, unreachable, omitted, notes } = await withNode(flags.node, (client) => client.sources());
      const listed = files.map(
        ({ name, path, bytes, holders, format, shared, tailBytes, kept, keeping, firstMs, lastMs }): ListedFile => ({
          name,
          path,
          bytes: Number(bytes),
          holders: holders.toSorted(),
          format,
          shared,
          tailBytes: Number(tailBytes),
          kept,
          firstTime: listedTime(firstMs),
          lastTime: listedTime(lastMs),
          ...(keeping && { keeping }),
        }),
      );
      const output = standardOutput();
      const isByLog = listingFormat(flags.output, output) === "table" && !flags.files;
      const problems = [
        ...(omitted > 0 ? [`${omitted} more files are not listed because the response is too large`] : []),
        ...notes,
        ...unreachable.map(unreachableNote),
      ];
      const leadsWithProblems = isByLog && hasManyHolders(listed);
      if (leadsWithProblems) printNotes(problems);
      output.write(isByLog ? logsText(listed, omitted > 0) : listingText(listed, FILE_COLUMNS, flags.output, output));
      if (!leadsWithProblems) printNotes(problems);
    });
}
