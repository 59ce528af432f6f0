/** The command line of `logmr`, with its commands and examples. */

import { Command } from "commander";
import { packageVersion } from "../../base/package-root.js";
import { withDataDir } from "../options/data-dir-option.js";
import { withOwnFormats } from "../options/formats-option.js";
import { standardError, standardOutput } from "../output/standard-streams.js";

export interface LazyCommand {
  readonly name: string;
  /** Arguments as the help shows them. */
  readonly usage: string;
  readonly description: string;
  /** Command lines that work as they are, given such files or a node. */
  readonly examples: readonly string[];
  /** Whether one's own formats are good for it. */
  readonly readsFormats?: boolean;
  /** Whether it can ask a node. */
  readonly asksNode?: boolean;
  load(): Promise<Command>;
}

const EXAMPLES = `
Examples:
  logmr query "SELECT status, count(*) AS hits GROUP BY status ORDER BY hits DESC" access.log
  logmr query "SELECT url, sum(bytes) AS sent WHERE status < 400 GROUP BY url ORDER BY sent DESC LIMIT 10" 'logs/*.log'
  zcat access.log.gz | logmr query "SELECT date_trunc('hour', time) AS hour, count(*) GROUP BY 1" -
  logmr report access.log
  logmr submit --node localhost:7401 "SELECT status, count(*) FROM 'web:*.log' GROUP BY status"
`;

const WRITERS = {
  writeOut: (text: string): unknown => standardOutput().write(text),
  writeErr: (text: string): unknown => standardError().write(text),
};

/** Loads the commands that `isLoaded` picks; the others stand in the help only. */
export async function programWith(
  commands: readonly LazyCommand[],
  isLoaded: (name: string) => boolean,
): Promise<Command> {
  const program = new Command("logmr")
    .description("Ask SQL questions of log files where they lie: on this machine, or on many")
    .version(packageVersion())
    .showHelpAfterError("(logmr --help lists the commands)")
    .addHelpText("after", EXAMPLES)
    .configureOutput(WRITERS)
    .exitOverride();
  for (const entry of commands) {
    const loaded = isLoaded(entry.name) ? await entry.load() : placeholder(entry);
    const asking = entry.asksNode === true ? withDataDir(loaded) : loaded;
    const command = entry.readsFormats === true ? withOwnFormats(asking) : asking;
    command.addHelpText("after", ["\nExamples:", ...entry.examples].join("\n  "));
    program.addCommand(command.configureOutput(WRITERS).exitOverride());
  }
  return program;
}

const placeholder = (entry: LazyCommand): Command =>
  new Command(entry.name).usage(entry.usage).description(entry.description);
