/** Flag parsing and error handling shared by the scripts. */

import { type ParseArgsConfig, parseArgs } from "node:util";
import { parseByteSize } from "../src/base/byte-size.js";

/** An expected failure, such as a missing tool. It is reported without a stack trace. */
export class ScriptError extends Error {}

type FlagTypes = NonNullable<ParseArgsConfig["options"]>;
type Values<Flags extends FlagTypes> = ReturnType<typeof parseArgs<{ options: Flags }>>["values"];

/** Parses the flags. Exits after printing the help for `--help`, or an error for invalid flags. */
export function readFlags<const Flags extends FlagTypes>(help: string, options: Flags): Values<Flags> {
  if (process.argv.includes("--help")) {
    process.stdout.write(help);
    process.exit(0);
  }
  try {
    return parseArgs({ options }).values;
  } catch (error) {
    refuse(error instanceof Error ? error.message : String(error));
  }
}

/** Reports a usage error and exits with code 2. */
export function refuse(message: string): never {
  process.stderr.write(`${message}\nRun with --help to list the flags.\n`);
  process.exit(2);
}

export function wholeNumber(flag: string, text: string, min: number): number {
  const value = Number(text);
  if (text.trim() !== "" && Number.isSafeInteger(value) && value >= min) return value;
  return refuse(`${flag} ${text} is not an integer of at least ${min}`);
}

export function byteSize(flag: string, text: string): number {
  return parseByteSize(text) ?? refuse(`${flag} ${text} is not a valid size: use a form such as 1GiB, 20MB or 4096`);
}

/** Returns the items that a flag selects, or all items if the flag is absent. */
export function choice<Item>(
  flag: string,
  name: string | undefined,
  items: readonly Item[],
  nameOf: (item: Item) => string,
): readonly Item[] {
  const chosen = items.filter((item) => name === undefined || nameOf(item) === name);
  if (chosen.length > 0) return chosen;
  return refuse(`${flag} ${name}: must be one of ${items.map(nameOf).join(", ")}`);
}

export const EXIT_AFTER_SIGNAL = { SIGINT: 130, SIGTERM: 143, SIGHUP: 129 } as const;

/** Calls `end` with the exit code on a termination signal, so that child processes are stopped too. */
export function onSignals(end: (code: number) => void = (code) => process.exit(code)): void {
  for (const [signal, code] of Object.entries(EXIT_AFTER_SIGNAL)) process.once(signal, () => end(code));
}

/** Runs a script. A {@link ScriptError} is printed without a stack trace and sets exit code 1. */
export async function run(name: string, main: () => Promise<void>): Promise<void> {
  try {
    await main();
  } catch (error) {
    if (!(error instanceof ScriptError)) throw error;
    process.stderr.write(`${name}: ${error.message}\n`);
    process.exitCode = 1;
  }
}
