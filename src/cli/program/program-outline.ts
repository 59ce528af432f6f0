/** A program's commands and flags as data, from which man pages, completions and the command reference are generated. */

import type { Command } from "commander";

export interface OutlineFlag {
  /** The spellings without a value, such as `--help` and `-h`. */
  readonly names: readonly string[];
  /** As shown in the help, such as `--output <format>`. */
  readonly usage: string;
  readonly takesValue: boolean;
  readonly description: string;
  /** The heading under which the help lists it. */
  readonly group: string;
}

export interface CommandOutline {
  readonly name: string;
  /** What follows the name on a command line. */
  readonly usage: string;
  readonly description: string;
  readonly arguments: readonly { readonly name: string; readonly description: string }[];
  readonly flags: readonly OutlineFlag[];
  readonly commands: readonly CommandOutline[];
  readonly examples: readonly string[];
}

export function outlineOf(command: Command): CommandOutline {
  const help = command.createHelp();
  return {
    name: command.name(),
    usage: command.usage(),
    description: help.commandDescription(command),
    arguments: help
      .visibleArguments(command)
      .map((argument) => ({ name: argument.name(), description: help.argumentDescription(argument) })),
    flags: help.visibleOptions(command).map((option) => ({
      names: [option.long, option.short].filter((name) => name !== undefined),
      usage: option.flags,
      takesValue: option.required || option.optional,
      description: help.optionDescription(option),
      group: option.helpGroupHeading ?? "Options:",
    })),
    commands: command.commands.map((inner) => outlineOf(inner)),
    examples: [],
  };
}
