/** Generates shell completion scripts for commands and flags. The shell completes file names itself. */

import type { CommandOutline, OutlineFlag } from "./program-outline.js";

export const SHELLS = ["bash", "zsh", "fish"] as const;
export type Shell = (typeof SHELLS)[number];

const flagNames = (flags: readonly OutlineFlag[]): string => flags.flatMap(({ names }) => names).join(" ");

/**
 * Generates the function for `complete`: the second word is a command, if the program has any, and flags begin with a
 * dash.
 */
function bashFunction({ name, flags, commands }: CommandOutline): string {
  const place = name.replaceAll("-", "_");
  const words = [...commands.map((command) => command.name), flagNames(flags)].join(" ");
  const cases = commands.map((command) => `    ${command.name}) words="${flagNames(command.flags)}" ;;`);
  return `_${place}_completion() {
  local word=\${COMP_WORDS[COMP_CWORD]} words="${words}"
  [ "$COMP_CWORD" -gt 1 ] && case \${COMP_WORDS[1]} in
${[...cases, "    *) ;;"].join("\n")}
  esac
  if [ "$COMP_CWORD" -eq 1 ] || [[ $word == -* ]]; then COMPREPLY=($(compgen -W "$words" -- "$word")); fi
}
complete -o default -F _${place}_completion ${name}
`;
}

const fishText = (text: string): string => `'${text.replace(/[\\']/g, "\\$&")}'`;

function fishFlags(program: string, condition: string, flags: readonly OutlineFlag[]): readonly string[] {
  return flags.map(({ names, takesValue, description }) => {
    const spellings = names.map((name) => name.replace(/^--/, "-l ").replace(/^-(?=\w$)/, "-s ")).join(" ");
    const value = takesValue ? " -r" : "";
    return `complete -c ${program}${condition} ${spellings}${value} -d ${fishText(description)}`;
  });
}

function fishLines({ name: program, flags, commands }: CommandOutline): readonly string[] {
  const first = commands.length === 0 ? "" : " -n __fish_use_subcommand";
  return [
    ...commands.map(({ name, description }) => `complete -c ${program}${first} -a ${name} -d ${fishText(description)}`),
    ...fishFlags(program, first, flags),
    ...commands.flatMap(({ name, flags: own }) => fishFlags(program, ` -n '__fish_seen_subcommand_from ${name}'`, own)),
  ];
}

/** Returns a script for the shell to source at startup. */
export function completionScript(shell: Shell, programs: readonly CommandOutline[]): string {
  if (shell === "fish") return `${programs.flatMap(fishLines).join("\n")}\n`;
  const functions = programs.map(bashFunction).join("");
  return shell === "zsh" ? `autoload -U +X compinit bashcompinit && compinit && bashcompinit\n${functions}` : functions;
}
