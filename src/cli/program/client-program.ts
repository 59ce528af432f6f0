/** Builds the `logmr` command line from its list of commands. */

import { Command, Option } from "commander";
import { packageVersion } from "../../base/package-root.js";
import { withDataDir } from "../options/data-dir-option.js";
import { withCustomFormats } from "../options/formats-option.js";
import { withRestrictedNotice } from "../options/restricted-notice.js";
import { printMessage, wrappedFor } from "../output/print-message.js";
import { standardError, standardOutput } from "../output/standard-streams.js";
import { addExamples, fitHelp } from "./help-text.js";
import { ignoredFlagNotes } from "./ignored-flags.js";
import { recordFlags } from "./written-flags.js";

export interface LazyCommand {
  readonly name: string;
  /** The arguments, as shown in the help. */
  readonly usage: string;
  readonly description: string;
  /** Command lines that work as written, given such files or a node. */
  readonly examples: readonly string[];
  /** Adds `--formats`. */
  readonly readsFormats?: boolean;
  /** Adds `--data-dir`. */
  readonly usesNode?: boolean;
  /** It always uses a node, and its output would otherwise look the same on a restricted one. */
  readonly coversCluster?: boolean;
  load(): Promise<Command>;
}

const EXAMPLES = [
  "logmr demo",
  "logmr search 'timeout level:error' /var/log/app --since 1h",
  `logmr query "SELECT status, count(*) AS hits GROUP BY status ORDER BY hits DESC" access.log`,
  "logmr why /var/log/app",
  "logmr tail level:error /var/log/app",
  "logmr report access.log",
  "logmr ui /var/log",
  `logmr query "SELECT status, count(*) GROUP BY status" web:access.log --node localhost:7401`,
];

const WRITERS = {
  writeOut: (text: string): unknown => standardOutput().write(text),
  writeErr: (text: string): unknown => standardError().write(text),
  outputError: (text: string, write: (text: string) => void): void =>
    write(wrappedFor(standardError(), text.replace(/^error:/, "logmr:"), "logmr: ".length)),
};

const helpOption = (): Option => new Option("-h, --help", "show this help").helpGroup("Options:");

/** Loads the commands that `isLoaded` selects. The others only appear in the help. */
export async function programWith(
  commands: readonly LazyCommand[],
  isLoaded: (name: string) => boolean,
): Promise<Command> {
  const program = new Command("logmr")
    .description("Search, follow, query and explain logs in place, on one machine or many")
    .version(packageVersion(), "-V, --version", "print the version")
    .addHelpOption(helpOption())
    .helpCommand("help [command]", "show the help for a command")
    .showHelpAfterError("(run logmr --help to list the commands)")
    .configureOutput(WRITERS)
    .exitOverride();
  addExamples(fitHelp(program), EXAMPLES);
  for (const entry of commands) {
    const command = isLoaded(entry.name) ? await entry.load() : new Command(entry.name).usage(entry.usage);
    if (entry.usesNode === true) withDataDir(command);
    if (entry.coversCluster === true) withRestrictedNotice(command);
    if (entry.readsFormats === true) withCustomFormats(command);
    command.description(entry.description);
    addExamples(command, entry.examples);
    for (const each of [command, ...command.commands]) {
      fitHelp(each).configureOutput(WRITERS).exitOverride().addHelpOption(helpOption());
    }
    program.addCommand(command);
  }
  const written = recordFlags(program);
  return program.hook("preAction", (_program, action) => {
    const notes = ignoredFlagNotes(namesOf(action).join(" "), written);
    if (!written.has("--quiet")) for (const note of notes) printMessage(note);
  });
}

/** Returns the words that select a command, without the program's name. */
function namesOf(command: Command): readonly string[] {
  return command.parent === null ? [] : [...namesOf(command.parent), command.name()];
}
