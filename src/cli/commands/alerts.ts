/** `logmr alerts`: manages the alert rules of a cluster. */

import { Command, InvalidArgumentError, Option } from "commander";
import { describeRule } from "../../analysis/rules/describe-rule.js";
import { safeText } from "../../base/safe-text.js";
import { CommandError, EXIT } from "../../client/exit-codes.js";
import { replicationNotes } from "../../client/remote/replication-notes.js";
import type { RoamingClient } from "../../client/remote/roaming-client.js";
import { failureText } from "../../cluster/alerts/failure-text.js";
import type { ListedRule } from "../../cluster/alerts/listed-rule.js";
import { scopeText, withLabel } from "../../cluster/alerts/silences.js";
import type { Labels } from "../../job/alert-rule.js";
import { loadFormats, requestOf } from "../options/formats-option.js";
import {
  type ListingColumn,
  type ListingFormat,
  listingFormat,
  listingOutputOption,
  listingText,
  nodeOption,
} from "../options/listing.js";
import { RepeatableOption } from "../options/repeatable-option.js";
import { userZone } from "../options/user-zone.js";
import { parseDuration } from "../options/value-parsers.js";
import { localTimeText } from "../output/local-times.js";
import { printNotes } from "../output/result-notes.js";
import { standardOutput } from "../output/standard-streams.js";
import { alertsTestCommand, readRulesFile } from "./alerts-test.js";

interface Flags {
  readonly node?: string;
}

const DEFAULT_SILENCE_MS = 3_600_000;

const timeText = (iso: string): string => `${localTimeText(iso, userZone())} ${userZone() ?? "UTC"}`;

const COLUMNS: readonly ListingColumn<ListedRule>[] = [
  { name: "name", type: "string", value: ({ name }) => name, isKey: true },
  {
    name: "state",
    type: "string",
    value: ({ state, silencedUntil, failing = [] }) =>
      [state, silencedUntil ? "silenced" : [], failing.length > 0 ? "delivery failing" : []].flat().join(", "),
  },
  { name: "value", type: "f64", value: ({ value }) => value },
  { name: "since", type: "string", value: ({ since }) => timeText(since), dropOrder: 1 },
  { name: "rule", type: "string", value: ({ rule }) => describeRule(rule) },
];

export function alertsCommand(): Command {
  const commands = [
    new Command("apply")
      .description("create or replace the rules and receivers of a file")
      .argument("<file>", "the rules, in YAML; - reads standard input")
      .option("--formats <file>", "store these user-defined formats and computed fields with the rules")
      .action(apply),
    new Command("list").description("show the state of each rule").addOption(listingOutputOption()).action(list),
    new Command("delete")
      .description("delete a rule and its history")
      .argument("<name>", "the name of the rule")
      .option("--receiver", "delete the receiver with this name instead")
      .action(remove),
    new Command("silence")
      .description("hold back the notifications of a rule")
      .argument("<name>", "the name of the rule")
      .addOption(
        new Option("--for <duration>", "keep the silence this long")
          .argParser(parseDuration)
          .default(DEFAULT_SILENCE_MS, "1h"),
      )
      .addOption(
        new RepeatableOption(
          "--label <name=value>",
          "silence only the alerts with this label; can be repeated",
          parseLabel,
        ),
      )
      .option("--from <time>", "start within a year, at a date and time or as in now+2h")
      .addOption(new Option("--end", "end the silence").conflicts("for"))
      .option("--id <id>", "select the silence that --end ends")
      .option("--comment <text>", "say why the rule is silenced")
      .action(silence),
    new Command("send-test")
      .description("send a test notification to a receiver")
      .argument("<receiver>", "the name of the receiver")
      .action(sendTest),
  ];
  const alerts = new Command("alerts");
  for (const command of commands) alerts.addCommand(command.addOption(nodeOption()));
  return alerts.addCommand(alertsTestCommand());
}

/** `alerts test` on local files does not need gRPC, so it is loaded here. */
async function call<Response>(
  { node }: Flags,
  use: (alerts: RoamingClient["alerts"]) => Promise<Response>,
): Promise<Response> {
  const { withNode } = await import("../../client/remote/connect.js");
  return await withNode(node, (client) => use(client.alerts));
}

/** `$LOGMR_FORMATS` counts only if it has computed fields, which a rule that passes `alerts test` may depend on. */
async function ruleFormatOf(formats: string | undefined): Promise<string | undefined> {
  const own = await loadFormats(formats, false);
  const isUsed = own !== undefined && (formats !== undefined || own.some(({ computed }) => computed !== undefined));
  return isUsed ? await requestOf(undefined, own) : undefined;
}

async function apply(path: string, flags: Flags & { readonly formats?: string }): Promise<void> {
  const yaml = readRulesFile(path);
  const format = await ruleFormatOf(flags.formats);
  const { changes, notes, replication } = await call(flags, (alerts) =>
    alerts.applyRules({ file: path, yaml, format }),
  );
  for (const { kind, name, action } of changes) standardOutput().write(`${safeText(`${kind} ${name} ${action}`)}\n`);
  printNotes(notes);
  printNotes(replicationNotes(replication));
}

async function list({ output, node }: Flags & { readonly output?: ListingFormat }): Promise<void> {
  const { listAlerts } = await import("../../client/remote/alerts.js");
  const rules = await listAlerts(node);
  standardOutput().write(listingText(rules, COLUMNS, output, standardOutput()));
  if (listingFormat(output, standardOutput()) === "json") return;
  if (rules.length === 0) printNotes(["there are no rules; add some with logmr alerts apply FILE"]);
  printNotes(rules.flatMap((rule) => problemsOf(rule).map((problem) => `${rule.name}: ${problem}`)));
  for (const { name, silences = [] } of rules)
    printNotes(silences.map((one) => `${name}: ${silenceText(one, one.labels)}`));
}

function problemsOf({ reason, note, failing = [] }: ListedRule): readonly string[] {
  return [reason ?? [], note ?? [], failing.map(failureText)].flat();
}

async function remove(name: string, flags: Flags & { readonly receiver?: boolean }): Promise<void> {
  const kind = flags.receiver === true ? "receiver" : "rule";
  const { replication } = await call(flags, (alerts) =>
    alerts[flags.receiver ? "deleteReceiver" : "deleteRule"]({ name }),
  );
  standardOutput().write(`${kind} ${safeText(name)} deleted\n`);
  printNotes(replicationNotes(replication));
}

function parseLabel(text: string, previous: Labels | undefined): Labels {
  const labels = withLabel(previous ?? {}, text);
  if (typeof labels === "string") throw new InvalidArgumentError(labels);
  return labels;
}

interface SilenceFlags extends Flags, Readonly<Partial<Record<"comment" | "from" | "id", string>>> {
  readonly for: number;
  readonly end?: boolean;
  readonly label?: Labels;
}

const silenceText = ({ id, from, until }: Readonly<Record<"id" | "from" | "until", string>>, labels: Labels): string =>
  `silence ${id} holds back ${scopeText(labels)} from ${timeText(from)} until ${timeText(until)}`;

async function silence(name: string, { node, label: labels = {}, ...flags }: SilenceFlags): Promise<void> {
  const { changeSilence } = await import("../../client/remote/change-silence.js");
  const durationMs = flags.end ? 0 : flags.for;
  const { id, from, until, notes } = await changeSilence(node, {
    ...flags,
    name,
    labels,
    durationMs,
    zone: userZone(),
  });
  const print = (text: string): void => void standardOutput().write(`${safeText(text)}\n`);
  if (until === undefined) print(flags.id === undefined ? `rule ${name} is not silenced` : `silence ${flags.id} ended`);
  else if (id !== undefined && from !== undefined) print(silenceText({ id, from, until }, labels));
  else print(`rule ${name} is silenced until ${timeText(until)}`);
  printNotes(notes);
}

async function sendTest(name: string, flags: Flags): Promise<void> {
  const { error } = await call(flags, (alerts) => alerts.testReceiver({ name }));
  if (error !== undefined)
    throw new CommandError(EXIT.failed, `${name} did not accept the test notification: ${error}`);
  standardOutput().write(`receiver ${safeText(name)} accepted the test notification\n`);
}
