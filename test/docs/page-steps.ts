/** Extracts the examples from a manual page: the commands in order, and the output shown below each. */

import { posix } from "node:path";

/** A command on a page. See "Examples in the manual" in CONTRIBUTING.md. */
export interface Step extends Command {
  readonly page: string;
}

interface Command {
  /** Its first line number, starting at 1. */
  readonly line: number;
  /** What Bash runs. */
  readonly command: string;
  /** The documented output, or undefined if the page shows none. */
  readonly output: Shown | undefined;
  /** Why the test cannot run it. */
  readonly notRun: string | undefined;
}

interface Shown {
  /** Its first line number in the page, starting at 1. */
  readonly line: number;
  readonly lines: readonly string[];
}

interface Block {
  readonly language: string;
  /** The first line inside the fences, starting at 1. */
  readonly line: number;
  readonly lines: readonly string[];
  readonly notRun: string | undefined;
  /** The log that an SQL block queries. */
  readonly file: string;
}

const FENCE = /^\s*```(\w*)\s*$/;
const DIRECTIVE = /^<!-- (run|not run|file): (.+) -->$/;
const PROMPT = "$ ";

/** Throws an error with the location if an example is not testable. */
export function stepsOf(page: string, text: string): readonly Step[] {
  try {
    return stepsOfText(text).map((command) => ({ ...command, page }));
  } catch (error) {
    throw new Error(`${page}: ${error instanceof Error ? error.message : String(error)}`);
  }
}

/** Groups the pages into sessions. A page with `<!-- continues: PAGE -->` runs after that page of its directory, in the same session. */
export function sessionsOf(pages: readonly string[], read: (page: string) => string): readonly (readonly string[])[] {
  const previous = new Map<string, string>();
  for (const page of pages) {
    const name = /^<!-- continues: (.+) -->$/m.exec(read(page))?.[1];
    if (name !== undefined) previous.set(page, posix.join(posix.dirname(page), name));
  }
  const from = (first: string): string[] => [
    first,
    ...pages.filter((page) => previous.get(page) === first).flatMap(from),
  ];
  const sessions = pages.filter((page) => !previous.has(page)).map(from);
  const orphan = pages.find((page) => !sessions.flat().includes(page));
  if (orphan !== undefined) throw new Error(`${orphan} continues ${previous.get(orphan)}, which starts no session`);
  return sessions;
}

function stepsOfText(page: string): readonly Command[] {
  const lines = page.split("\n");
  const steps: Command[] = [];
  let notRun: string | undefined;
  let file = "access.log";
  for (let at = 0; at < lines.length; at += 1) {
    const text = lines[at] ?? "";
    const [, kind, value = ""] = DIRECTIVE.exec(text) ?? [];
    if (kind === "run") steps.push({ line: at + 1, command: value, output: undefined, notRun: undefined });
    else if (kind === "not run") notRun = value;
    else if (kind === "file") file = value;
    const language = FENCE.exec(text)?.[1];
    if (language === undefined) continue;
    const end = lines.findIndex((line, index) => index > at && FENCE.test(line));
    if (end < 0) throw new Error(`line ${at + 1}: unterminated code block`);
    const block = { language, line: at + 2, lines: lines.slice(at + 1, end), notRun, file };
    steps.push(...stepsOfBlock(block, outputBelow(lines, end)));
    [at, notRun, file] = [end, undefined, "access.log"];
  }
  return steps;
}

function stepsOfBlock(block: Block, below: Shown | undefined): readonly Command[] {
  const { language, line, lines, notRun, file } = block;
  const code = lines.join("\n");
  if (language === "console") return consoleSteps(block);
  if (language === "js") {
    const command = `cat > example.mjs <<'END_OF_EXAMPLE'\n${code}\nEND_OF_EXAMPLE\nnode example.mjs`;
    return [{ line, command, output: below, notRun }];
  }
  if (language === "sql") {
    const files = /\bfrom\s+(?:unparsed\()?'/i.test(code) ? "" : ` ${file}`;
    return [{ line, command: `logmr query ${quoted(code)}${files}`, output: below, notRun }];
  }
  if (["sh", "bash", "shell"].includes(language)) {
    throw new Error(
      `line ${line}: write commands as a \`console\` block, with "$ " before each, so that they are tested`,
    );
  }
  return [];
}

export const quoted = (text: string): string => `'${text.replaceAll("'", "'\\''")}'`;

/** The `text` block immediately after it, which is the output of a program or query. */
function outputBelow(lines: readonly string[], end: number): Shown | undefined {
  const start = end + (lines[end + 1] === "" ? 2 : 1);
  if (FENCE.exec(lines[start] ?? "")?.[1] !== "text") return undefined;
  const after = lines.findIndex((line, index) => index > start && FENCE.test(line));
  return { line: start + 2, lines: lines.slice(start + 1, after) };
}

function consoleSteps({ line, lines, notRun }: Block): readonly Command[] {
  const steps: Command[] = [];
  for (let at = 0; at < lines.length; ) {
    const start = at;
    if (lines[at]?.startsWith(PROMPT) !== true) throw new Error(`line ${line + at}: a command begins with "${PROMPT}"`);
    let command = lines[at]?.slice(PROMPT.length) ?? "";
    for (at += 1; at < lines.length && isOpen(command); at += 1) command += `\n${lines[at]}`;
    const next = lines.findIndex((text, index) => index >= at && text.startsWith(PROMPT));
    const shown = lines.slice(at, next < 0 ? lines.length : next);
    const output = shown.length === 0 ? undefined : { line: line + at, lines: shown };
    steps.push({ line: line + start, command, output, notRun });
    at += shown.length;
  }
  return steps;
}

/** Whether a command continues on the next line: it ends in `\`, inside quotes, or inside a here-document. */
function isOpen(command: string): boolean {
  const hereDocument = /<<-?\s*(['"]?)(\w+)\1/.exec(command);
  if (hereDocument !== null) return !new RegExp(`\\n${hereDocument[2]}$`).test(command);
  const outside = command.replace(/\\.|'[^']*'|"(?:\\.|[^"\\])*"/gs, "");
  return /['"\\]/.test(outside);
}
