/** `logmr forget`: removes matching records from the kept logs of a cluster. */

import { formatByteSize } from "../../base/byte-size.js";
import { compare } from "../../base/compare.js";
import { countedWithCommas } from "../../base/counted.js";
import { safeText } from "../../base/safe-text.js";
import { shellWord } from "../../base/shell-word.js";
import { CommandError, EXIT, usageError } from "../../client/exit-codes.js";
import { withNode } from "../../client/remote/connect.js";
import { reversedRangeWarning, type TimeFlags, timesOf } from "../../client/time-range.js";
import { checkSearch, parseSearch } from "../../engine/front/search.js";
import { isoTimestamp } from "../../engine/front/time.js";
import type { ForgetResponse } from "../../generated/logmr/v1/cluster.js";
import { nodeOption, textOnlyOption } from "../options/listing.js";
import { addTimeOptions, withoutLogZone } from "../options/query-options.js";
import { confirm } from "../output/confirm.js";
import { printNotes } from "../output/result-notes.js";
import { standardOutput } from "../output/standard-streams.js";
import { SearchCommand } from "../search/search-arguments.js";

interface ForgetFlags extends TimeFlags {
  readonly node?: string;
  readonly yes?: boolean;
  readonly dryRun?: boolean;
}

const MAX_EXAMPLES = 5;
const MAX_FILES = 100;
const UNCHANGED =
  "This does not change the original log files, backups, old versions of objects in a bucket, alert notifications or the audit log.";

export function forgetCommand(): SearchCommand {
  const command = new SearchCommand("forget")
    .argument("<text>", "the records to remove, in the syntax of logmr search")
    .argument("<sources...>", "cluster sources, such as web: or web:access.log; logmr sources lists them")
    .option("--dry-run", "show what would be removed, and stop")
    .option("--yes", "skip the confirmation prompt")
    .action(forget);
  addTimeOptions(command.addOption(textOnlyOption()));
  return withoutLogZone(command).addOption(nodeOption());
}

async function forget(text: string, inputs: string[], flags: ForgetFlags): Promise<void> {
  const search = text.trimStart();
  checkSearch(parseSearch(search));
  const local = inputs.find((input) => !input.includes(":"));
  if (local !== undefined) {
    throw usageError(`"${local}" is not a source such as web:; logmr forget changes only kept logs, never files`);
  }
  const { sinceMs, untilMs } = timesOf(flags);
  if (flags.yes === true && flags.dryRun !== true && reversedRangeWarning(flags) !== undefined) {
    const problem = `--until "${flags.until}" precedes --since, so the range would end in the next year`;
    throw usageError(`${problem}; nothing was removed. Swap the two times, or add the year to --until`);
  }
  const wireTime = (ms: number | undefined): bigint | undefined =>
    ms === undefined ? undefined : BigInt(Math.ceil(ms));
  const query = { search, inputs, sinceMs: wireTime(sinceMs), untilMs: wireTime(untilMs) };
  const output = standardOutput();
  const preview = await withNode(flags.node, (client) => client.forget({ ...query, dryRun: true }));
  if (preview.logs.length === 0 && preview.failures.length === 0) {
    throw usageError(`no node keeps ${inputs.join(" or ")}; logmr forget changes only the logs that --keep has copied`);
  }
  if (preview.logs.length === 0) return refuseFailures(preview);
  printNotes(notKeptNotes(inputs, preview));
  output.write(filesText(preview) + rangeText(sinceMs, untilMs) + previewText(preview));
  if (flags.dryRun === true) return refuseFailures(preview);
  // Without matches, an interrupted run may still have left old segments and cached results.
  if (flags.yes !== true && recordsOf(preview) === 0) return refuseFailures(preview);
  const unreached = preview.failures
    .map(({ name, reason }) => `Records may remain on ${safeText(`${name}: ${reason}`)}\n`)
    .join("");
  const warning = `${unreached}This permanently removes ${countText(preview)}, and deletes all cached and stored query results.`;
  if (flags.yes !== true && !(await confirm(warning))) return;
  const result = await withNode(flags.node, (client) => client.forget({ ...query, dryRun: false }));
  const cleared =
    result.uncleared.length === 0 && result.logs.length > 0 ? ", and cleared the caches and stored results" : "";
  output.write(
    `${result.failures.length === 0 ? "Removed" : "Tried to remove"} ${countText(result)}${cleared}.\n${UNCHANGED}\n`,
  );
  if (result.rules.length > 0) {
    const commands = result.rules.map((rule) => `  logmr alerts delete ${safeText(shellWord(rule))}\n`).join("");
    output.write(
      `The labels of some alerts have values from these logs. To erase them, delete their rules and apply them again:\n${commands}`,
    );
  }
  const uncleared = result.uncleared.map(({ name, reason }) => ({
    name,
    reason: `the cache was not cleared: ${reason}`,
  }));
  refuseFailures({ failures: [...result.failures, ...uncleared] });
}

/** The name of a log covers its rotated files, which the user may not have in mind. */
function filesText({ files }: ForgetResponse): string {
  if (files.length === 0) return "";
  const more = files.length > MAX_FILES ? [`and ${files.length - MAX_FILES} more`] : [];
  return `These files are searched:\n${[...files.slice(0, MAX_FILES), ...more].map((file) => `  ${safeText(file)}\n`).join("")}`;
}

/** Shows how `--since` and `--until` were understood, before anything is removed. */
function rangeText(sinceMs: number | undefined, untilMs: number | undefined): string {
  const bound = (words: string, ms: number | undefined): readonly string[] =>
    ms === undefined ? [] : [`${words} ${isoTimestamp(BigInt(Math.ceil(ms)) * 1000n)}`];
  const bounds = [...bound("at or after", sinceMs), ...bound("before", untilMs)];
  return bounds.length === 0 ? "" : `Only records ${bounds.join(" and ")} are selected.\n`;
}

function notKeptNotes(inputs: readonly string[], { logs, failures }: ForgetResponse): readonly string[] {
  // A node that has failed may keep any of them.
  if (failures.length > 0) return [];
  const notKept = inputs.filter((input) => !logs.some(({ source }) => input.startsWith(`${source}:`)));
  return notKept.map((input) => `no node keeps ${input}, so nothing is removed from it`);
}

const recordsOf = ({ logs }: ForgetResponse): number => logs.reduce((sum, { records }) => sum + Number(records), 0);

const countText = (response: ForgetResponse): string =>
  `${countedWithCommas(recordsOf(response), "record")} from the kept logs`;

function previewText({ logs, failures }: ForgetResponse): string {
  const matching = logs.filter(({ records }) => records > 0n);
  matching.sort((left, right) => compare(left.source, right.source) || compare(left.node, right.node));
  if (matching.length === 0) {
    return failures.length === 0
      ? "No kept records match.\n"
      : "No matches were found, but the search was incomplete.\n";
  }
  const counts = matching.map(
    ({ source, node, records, bytes }) =>
      `${safeText(`${source} on ${node}`)}: ${countedWithCommas(Number(records), "record")}, ${formatByteSize(Number(bytes))}\n`,
  );
  const examples = matching.flatMap(({ examples: own }) => own).slice(0, MAX_EXAMPLES);
  return `${counts.join("")}For example:\n${examples.map((example) => `  ${safeText(example)}\n`).join("")}`;
}

function refuseFailures({ failures }: Pick<ForgetResponse, "failures">): void {
  if (failures.length === 0) return;
  const reasons = failures.map(({ name, reason }) => `\n  ${safeText(`${name}: ${reason}`)}`).join("");
  throw new CommandError(
    EXIT.incomplete,
    `matching records may remain; fix these problems, and run this again:${reasons}`,
  );
}
