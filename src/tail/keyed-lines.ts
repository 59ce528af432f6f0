/** Finds the JSON or logfmt lines among those of another format. */

export type KeyedKind = "json" | "logfmt";

/** Some lines of a text, with their line endings. */
export interface Lines {
  readonly bytes: Buffer;
  /** Maps the offset of each line in `bytes` to its offset in the text. */
  readonly offsets: ReadonlyMap<number, number>;
}

const SHAPES: Readonly<Record<KeyedKind, RegExp>> = {
  json: /^\s*\{\s*".*\}\s*$/s,
  logfmt: /^[\w.@-]+=(?:"[^"]*"|[^\s"]*) +[\w.@-]+=/,
};

/**
 * Separates the lines that have one of the `names` as a key from the others. Uses the first of the `kinds` that has such a
 * line, and returns undefined if none has.
 */
export function splitKeyedLines(
  text: Buffer,
  kinds: readonly KeyedKind[],
  names: readonly string[],
): { readonly kind: KeyedKind; readonly keyed: Lines; readonly others: Lines } | undefined {
  // In Latin-1, each byte is one character.
  const whole = text.toString("latin1");
  const keys = names.map((name) =>
    Buffer.from(name.slice(name.lastIndexOf(".") + 1))
      .toString("latin1")
      .toLowerCase(),
  );
  for (const kind of kinds) {
    const marks = keys.map((key) => key + (kind === "json" ? '"' : "="));
    const hasKey = (part: string): boolean => marks.some((mark) => part.toLowerCase().includes(mark));
    const lines = hasKey(whole) ? whole.split(/(?<=\n)/) : [];
    const isKeyed = lines.map((line) => SHAPES[kind].test(line) && hasKey(line));
    if (!isKeyed.includes(true)) continue;
    return {
      kind,
      keyed: select(lines, (index) => isKeyed[index] === true),
      others: select(lines, (index) => !isKeyed[index]),
    };
  }
  return undefined;
}

function select(lines: readonly string[], isSelected: (index: number) => boolean): Lines {
  const offsets = new Map<number, number>();
  let [selected, offset] = ["", 0];
  for (const [index, line] of lines.entries()) {
    if (isSelected(index)) {
      offsets.set(selected.length, offset);
      selected += line;
    }
    offset += line.length;
  }
  return { bytes: Buffer.from(selected, "latin1"), offsets };
}
