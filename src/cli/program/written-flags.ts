/** Records flags as the user wrote them. The parsed options mix them with defaults, and keep only the last value. */

import type { Command } from "commander";
import { RepeatableOption } from "../options/repeatable-option.js";

interface WrittenFlag {
  /** In order. A switch has the value "". */
  readonly values: readonly string[];
  readonly isRepeatable: boolean;
}

/** By each flag's long name with dashes, if it has one. */
export type WrittenFlags = ReadonlyMap<string, WrittenFlag>;

/** Returns a map that is filled in when `program` parses its arguments. It includes the flags of subcommands. */
export function recordFlags(program: Command): WrittenFlags {
  const written = new Map<string, WrittenFlag>();
  const listen = (command: Command): void => {
    for (const option of command.options) {
      const flag = option.long ?? `-${option.name()}`;
      command.on(`option:${option.name()}`, (value: string | undefined) => {
        const values = [...(written.get(flag)?.values ?? []), value ?? ""];
        written.set(flag, { values, isRepeatable: option.variadic || option instanceof RepeatableOption });
      });
    }
    for (const inner of command.commands) listen(inner);
  };
  listen(program);
  return written;
}

/** Returns the flags that were given different values, except for those that are repeatable. */
export function overwrittenFlags(written: WrittenFlags): readonly string[] {
  return [...written].flatMap(([flag, { values, isRepeatable }]) =>
    !isRepeatable && new Set(values).size > 1 ? flag : [],
  );
}

/** Omits the values, which may be secrets. */
export const overwrittenNote = (flag: string): string => `${flag} takes one value, so only the last one is used`;
