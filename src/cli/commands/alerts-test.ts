/** `logmr alerts test`: replays rules over past logs. */

import { Command } from "commander";
import type { Backtest, Episode } from "../../analysis/rules/backtest.js";
import { describeRule, ruleDuration } from "../../analysis/rules/describe-rule.js";
import { safeText } from "../../base/safe-text.js";
import { CommandError, EXIT, usageError } from "../../client/exit-codes.js";
import { timesOf } from "../../client/time-range.js";
import { isoTimestamp } from "../../engine/front/time.js";
import type { AlertRule } from "../../job/alert-rule.js";
import { localTime } from "../../report/local-time.js";
import { withCustomFormats } from "../options/formats-option.js";
import { jsonLine, listingFormat, listingOutputOption, nodeOption } from "../options/listing.js";
import { inputsOrPipe } from "../options/piped-input.js";
import type { ListingFlags } from "../options/query-options.js";
import {
  addInputOptions,
  addQuietOptions,
  addResourceOptions,
  clientOptionsOf,
  INPUTS_HELP,
} from "../options/query-options.js";
import { readNamedFile } from "../options/read-named-file.js";
import { withLogZone } from "../options/with-log-zone.js";
import { wrappedFor } from "../output/print-message.js";
import { noteInputs, printNotes } from "../output/result-notes.js";
import { standardOutput } from "../output/standard-streams.js";

/** The JSON output has all of them. */
const MAX_SHOWN_EPISODES = 20;

export function alertsTestCommand(): Command {
  const command = new Command("test")
    .description("replay rules over past logs, and show when each would have fired")
    .argument("<file>", "the rules, in YAML")
    .argument("[inputs...]", `${INPUTS_HELP} (default: each rule's sources)`)
    .action(runTest);
  addQuietOptions(withCustomFormats(addInputOptions(command, "UTC")).addOption(listingOutputOption()));
  return addResourceOptions(command).addOption(nodeOption());
}

/** Throws a {@link CommandError}. */
export function readRulesFile(path: string): string {
  return readNamedFile(path === "-" ? 0 : path, "the rules file");
}

async function runTest(path: string, named: readonly string[], flags: ListingFlags): Promise<void> {
  const { parseRules } = await import("../../analysis/rules/parse-rules.js");
  const { backtestLogs } = await import("../../client/backtest-logs.js");
  const yaml = readRulesFile(path);
  const inputs = /^(?:-|\/dev\/stdin)$/.test(path) ? named : await inputsOrPipe(named, flags, { hasDefault: true });
  const onWarning = (message: string): void => printNotes([message], flags);
  const { rules } = parseRules(path, yaml, { hasInputs: inputs.length > 0, onWarning });
  if (rules.length === 0) throw usageError(`${path} has no rules to test`);
  const range = timesOf(await withLogZone(inputs, flags));
  const { backtests, notes, unparsed } = await backtestLogs(clientOptionsOf(inputs, flags, 0), rules, range);
  const output = standardOutput();
  if (listingFormat(flags.output, output) === "json") {
    const withoutPoints = backtests.map(({ points: _, ...rest }) => rest);
    output.write(jsonLine(withoutPoints, 2));
  } else {
    const shown = inputs.length === 0 ? rules : rules.map((rule) => ({ ...rule, sources: [] }));
    const sections = shown.flatMap((rule, index) =>
      backtests[index] ? [sectionOf(rule, backtests[index], range.timeZone)] : [],
    );
    const text = sections.map((lines) => `${lines.map(safeText).join("\n")}\n`).join("\n");
    output.write(wrappedFor(output, text, 4));
  }
  noteInputs({ ...unparsed, notes }, flags);
  for (const { name, note } of backtests) if (note !== null) printNotes([`${name}: ${note}`], flags);
  for (const { name, unknown, error } of backtests) {
    if (error !== null) printNotes([`${name} cannot be evaluated: ${error}`]);
    else if (unknown !== null) printNotes([`${name} may have fired more often: ${unknown}`]);
  }
  if (backtests.some(({ unknown }) => unknown !== null)) process.exitCode = EXIT.incomplete;
  if (backtests.some(({ error }) => error !== null)) process.exitCode = EXIT.usage;
}

function sectionOf(rule: AlertRule, { from, until, episodes }: Backtest, timeZone = "UTC"): readonly string[] {
  if (from === null || until === null) return [`${rule.name} was not evaluated.`, `  ${describeRule(rule)}`];
  const clock = (time: string): string =>
    isoTimestamp(localTime(BigInt(Date.parse(time)) * 1000n, timeZone))
      .replace("T", " ")
      .slice(0, -1);
  const count = ["not have fired", "have fired once"][episodes.length] ?? `have fired ${episodes.length} times`;
  const lineOf = ({ firedAt, resolvedAt, peak, labels }: Episode): string => {
    const length =
      resolvedAt === null ? "until the end" : `for ${ruleDuration(Date.parse(resolvedAt) - Date.parse(firedAt))}`;
    const details = Object.entries(labels).map(([name, value]) => `${name}=${value}`);
    return `  ${clock(firedAt)}  ${[length, ...(peak === null ? [] : [`peak ${Number(peak.toFixed(3))}`]), ...details].join(", ")}`;
  };
  const more = episodes.length - MAX_SHOWN_EPISODES;
  return [
    `${rule.name} would ${count} between ${clock(from)} and ${clock(until)} ${timeZone}.`,
    `  ${describeRule(rule)}`,
    ...(more > 0 ? [`  (${more} earlier alerts; --output json lists all)`] : []),
    ...episodes.slice(-MAX_SHOWN_EPISODES).map(lineOf),
  ];
}
