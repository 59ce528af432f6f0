/** Checks the name and flags of a command that a test cannot run. */

import { execFileSync } from "node:child_process";
import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { builtFile, packageRoot } from "../../src/base/package-root.js";
import { environment } from "../support/spawn-node.js";

const helps = new Map<string, string>();

/** The output of `--help`. For an unknown command, this is the help of `logmr` itself. */
function help(program: string, ...command: readonly string[]): string {
  const key = [program, ...command].join(" ");
  const text =
    helps.get(key) ??
    execFileSync(process.execPath, [builtFile(`bin/${program}.js`), ...command, "--help"], {
      env: environment(),
      encoding: "utf8",
    });
  helps.set(key, text);
  return text;
}

const scripts = (
  JSON.parse(readFileSync(join(packageRoot(), "package.json"), "utf8")) as { scripts: Record<string, string> }
).scripts;

/** Returns the problems with a command line. Empty if it is valid or runs other programs. */
export function problemsWith(commandLine: string): readonly string[] {
  const bare = commandLine
    .replace(/\\\n/g, " ")
    .replace(/'[^']*'|"(?:\\.|[^"\\])*"/gs, "TEXT")
    .replace(/(?<=\s)#.*/g, "");
  return bare.split(/\s*(?:\||&&|;|\n|\$\()\s*/).flatMap((part) => {
    const words = part.split(/[\s)]+/).filter((word) => word !== "");
    // These tools also take `logmr` as the name of a resource. It is a command only after `--`.
    const isTool = ["docker", "helm", "kubectl"].includes(words[0] ?? "");
    const at = words.findIndex(
      (word, index) => /^(?:logmr|logmr-node|npm)$/.test(word) && (!isTool || words[index - 1] === "--"),
    );
    const [program = "", ...rest] = words.slice(Math.max(at, 0));
    if (at < 0) return [];
    if (program === "npm") return problemsWithNpm(rest);
    return problemsWithFlags(program, rest);
  });
}

function problemsWithNpm(words: readonly string[]): readonly string[] {
  const [command = "", ...rest] = words.filter((word, index) => index > words.indexOf("--") || !word.startsWith("-"));
  if (command === "start")
    return problemsWithFlags(
      "logmr",
      rest.filter((word) => word !== "--"),
    );
  const name = command === "run" ? (rest[0] ?? "") : command;
  const tool = name === "tool" ? rest.find((word, index) => index > 0 && word !== "--") : undefined;
  if (tool !== undefined) return existsSync(builtFile(`scripts/${tool}.js`)) ? [] : [`there is no tool "${tool}"`];
  const isKnown = name in scripts || ["install", "ci", "pack"].includes(name);
  return isKnown ? [] : [`package.json has no script "${name}"`];
}

function problemsWithFlags(program: string, words: readonly string[]): readonly string[] {
  const command = program === "logmr" ? words.slice(0, 1) : [];
  if (command[0] !== undefined && !new RegExp(`^  ${command[0]} `, "m").test(help("logmr"))) {
    return command[0].startsWith("-") ? [] : [`logmr has no command "${command[0]}"`];
  }
  const flags = words.filter((word) => /^--?[a-z]/.test(word)).map((word) => word.split("=")[0] ?? "");
  const [, subcommand = ""] = words;
  if (command.length > 0 && /^[a-z]+$/.test(subcommand) && help(program, ...command).includes(`\n  ${subcommand} [`)) {
    command.push(subcommand);
  }
  const known = help(program, ...command);
  return flags
    .filter((flag) => !new RegExp(`^  (?:-\\w, )?${flag}\\b(?!-)`, "m").test(known))
    .map((flag) => `${[program, ...command].join(" ")} has no flag ${flag}`);
}
