/**
 * The flags that have no effect in some modes of a command. Released versions accept these combinations, so they get a
 * note. A new flag should be refused instead, with `Option.conflicts`.
 */

import { CommandError, usageError } from "../../client/exit-codes.js";
import { overwrittenFlags, overwrittenNote, type WrittenFlags } from "./written-flags.js";

/** `flags` have no effect if all of `with` are given, and none of `without`. A value may follow a flag and a space. */
interface Mode {
  readonly flags: readonly string[];
  readonly with?: readonly string[];
  readonly without?: readonly string[];
}

const JOB_FLAGS = ["--id", "--deadline", "--durability", "--priority", "--wait"];
const SERVER_FLAGS = ["--listen", "--token-file"];
const BOTH_SIDES: Mode = { flags: ["--context"], with: ["--after-context", "--before-context"] };
const EXPLAINED: Mode = {
  flags: ["--stats", "--strict", "--max-result", "--output chart", ...JOB_FLAGS],
  with: ["--explain"],
};

/** The modes of a command also apply to its subcommands. */
const MODES: Readonly<Record<string, readonly Mode[]>> = {
  search: [
    { flags: ["-o", "--output", "--stats"], with: ["--explain"] },
    { flags: ["--context", "--after-context", "--before-context"], with: ["--count"] },
    BOTH_SIDES,
  ],
  tail: [BOTH_SIDES],
  query: [EXPLAINED],
  submit: [
    EXPLAINED,
    { flags: ["--output"], without: ["--wait", "--explain"] },
    { flags: ["--strict"], without: ["--wait"] },
    { flags: ["--age-identity"] },
  ],
  report: [{ flags: ["--strict", "--verbose"], with: ["--live"] }],
  demo: [
    { flags: SERVER_FLAGS, with: ["--logs-only"] },
    { flags: SERVER_FLAGS, with: ["--until"] },
  ],
  formats: [{ flags: ["--log-tz", "--age-identity"] }],
  forget: [
    { flags: ["--yes"], with: ["--dry-run"] },
    { flags: ["--tz"], without: ["--since", "--until"] },
  ],
  dashboards: [{ flags: ["--data-dir"], with: ["--dashboards"] }],
  "alerts silence": [{ flags: ["--comment"], with: ["--end"] }],
  "members retire": [{ flags: ["--all", "--output"] }],
};

/** Dropping a value of these flags would count or remove records that the user has excluded. */
const ONLY_ONCE: Readonly<Record<string, readonly string[]>> = {
  report: ["--where"],
  forget: ["--since", "--until", "--tz", "--data-dir"],
};

/**
 * Returns a note for each flag or value that has no effect. `command` is a full name, such as `alerts silence`. Throws
 * a {@link CommandError} where ignoring a value would do harm.
 */
export function ignoredFlagNotes(command: string, written: WrittenFlags): readonly string[] {
  const overwritten = overwrittenFlags(written);
  const refused = overwritten.find((flag) => ONLY_ONCE[command]?.includes(flag));
  if (refused !== undefined) {
    const advice = refused === "--where" ? "join the conditions with AND" : "pass it once";
    throw usageError(`${refused} takes one value, but is given several; ${advice}`);
  }
  const given = [...written].flatMap(([flag, { values }]) => [flag, `${flag} ${values.at(-1)}`]);
  const isGiven = (flag: string): boolean => given.includes(flag);
  const active = Object.entries(MODES)
    .flatMap(([name, modes]) => (`${command} `.startsWith(`${name} `) ? modes : []))
    .filter((mode) => (mode.with ?? []).every(isGiven) && !(mode.without ?? []).some(isGiven));
  const ignored = given.flatMap((flag) => {
    const mode = active.find(({ flags }) => flags.includes(flag));
    return mode === undefined ? [] : [`${flag} has no effect ${describeMode(mode, command)}`];
  });
  return [...overwritten.map(overwrittenNote), ...ignored];
}

function describeMode(mode: Mode, command: string): string {
  if (mode.with !== undefined) return `with ${mode.with.join(" and ")}`;
  return mode.without === undefined ? `on logmr ${command}` : `without ${mode.without.join(" or ")}`;
}
