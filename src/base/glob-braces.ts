/** Brace expansion for globs: `{a,b}` and `{8..12}`. Any other braces are literal. */

/** Limit on the total length of an expansion, because globs are untrusted input. */
const MAX_CHARACTERS = 16 * 1024;

interface Choice {
  readonly start: number;
  readonly end: number;
  readonly texts: readonly string[];
}

/** Returns the expanded globs, or an empty list if the expansion exceeds the limit. */
export function expandBraces(glob: string): readonly string[] {
  const expanded = new Set<string>();
  const open = [glob];
  let characters = glob.length;
  for (let next = open.pop(); next !== undefined; next = open.pop()) {
    const choice = firstChoice(next);
    if (choice === undefined) {
      expanded.add(next);
      continue;
    }
    const { start, end, texts } = choice;
    for (const text of texts) {
      const written = next.slice(0, start) + text + next.slice(end);
      characters += written.length + 1;
      if (characters > MAX_CHARACTERS) return [];
      open.push(written);
    }
  }
  return [...expanded];
}

/** Splits a list of globs at the commas outside braces. */
export function splitList(list: string): readonly string[] {
  const globs = [""];
  let depth = 0;
  for (const character of list) {
    depth = Math.max(0, depth + Number(character === "{") - Number(character === "}"));
    if (character === "," && depth === 0) globs.push("");
    else globs[globs.length - 1] += character;
  }
  return globs;
}

/** Finds the first closing brace pair that contains a comma or a numeric range. */
function firstChoice(glob: string): Choice | undefined {
  const opened: { readonly start: number; readonly commas: number[] }[] = [];
  for (let at = 0; at < glob.length; at += 1) {
    const character = glob[at];
    if (character === "{") opened.push({ start: at, commas: [] });
    else if (character === ",") opened.at(-1)?.commas.push(at);
    else if (character === "}") {
      const { start, commas } = opened.pop() ?? { start: at, commas: [] };
      const cuts = [start, ...commas, at];
      const texts = cuts.slice(1).map((cut, index) => glob.slice((cuts[index] ?? 0) + 1, cut));
      const choices = commas.length > 0 ? texts : numbersOf(glob.slice(start + 1, at));
      if (choices.length > 0) return { start, end: at + 1, texts: choices };
    }
  }
  return undefined;
}

function numbersOf(range: string): readonly string[] {
  const [, from, to] = /^(\d{1,9})\.\.(\d{1,9})$/.exec(range) ?? [];
  if (from === undefined || to === undefined) return [];
  const [low, high] = [Math.min(Number(from), Number(to)), Math.max(Number(from), Number(to))];
  const count = Math.min(high - low + 1, MAX_CHARACTERS);
  const width = from.startsWith("0") || to.startsWith("0") ? Math.max(from.length, to.length) : 0;
  return Array.from({ length: count }, (_, index) => `${low + index}`.padStart(width, "0"));
}
