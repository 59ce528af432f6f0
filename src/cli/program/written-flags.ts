/** Records flags as the user wrote them. The parsed options mix them with defaults, and keep only the last value. */

import type { Command } from "commander";

/** The values of each flag in order, by its long name with dashes if it has one. A switch has the value "". */
export type WrittenFlags = ReadonlyMap<string, readonly string[]>;

/** Returns a map that is filled in when `program` parses its arguments. It includes the flags of subcommands. */
export function recordFlags(program: Command): WrittenFlags {
  const written = new Map<string, readonly string[]>();
  const listen = (command: Command): void => {
    for (const option of command.options) {
      const flag = option.long ?? `-${option.name()}`;
      command.on(`option:${option.name()}`, (value: string | undefined) => {
        written.set(flag, [...(written.get(flag) ?? []), value ?? ""]);
      });
    }
    for (const inner of command.commands) listen(inner);
  };
  listen(program);
  return written;
}

/** Returns the flags that were given different values, except for those that are `repeatable`. */
export function overwrittenFlags(written: WrittenFlags, repeatable: readonly string[]): readonly string[] {
  return [...written.keys()].filter((flag) => !repeatable.includes(flag) && new Set(written.get(flag)).size > 1);
}

/** Omits the values, which may be secrets. */
export const overwrittenNote = (flag: string): string => `${flag} takes one value, so only the last one is used`;
