/**
 * Converts the output of `journalctl --output export` (https://systemd.io/JOURNAL_EXPORT_FORMATS/) to JSON lines. They have the
 * keys of `--output json`, which takes journalctl four times as long, orders the keys randomly, and writes text with control
 * characters as an array of numbers. Here the keys are sorted and every value is a string, or an array for a repeated field.
 *
 * Text is held as Latin-1, with one character per byte, so that UTF-8 passes through without being decoded.
 */

export interface JournalEntry {
  readonly cursor: string;
  /** When journald received the entry, in Unix microseconds. */
  readonly timeMicros: number;
  readonly bootId: string;
  /** As Latin-1. A repeated field has an array. */
  readonly fields: ReadonlyMap<string, string | readonly string[]>;
  /** A JSON object and a newline, as Latin-1. */
  readonly line: string;
}

/** A field whose value is being read. */
interface Field {
  readonly name: string;
  value: string;
  /** The bytes that are still to come. Undefined for a value that ends at a newline. */
  remainingBytes: number | undefined;
  omittedBytes: number;
}

const SIZE_BYTES = 8;
/** Every value keeps this much, so that one huge field does not displace the others. */
const MIN_VALUE_BYTES = 1024;
const NAME = /[^=\n]*/y;

export class ExportParser {
  readonly #maxEntryBytes: number;
  /** The start of a field, up to the end of its size. */
  #header = "";
  #field: Field | undefined;
  #values = new Map<string, string | readonly string[]>();
  #entryBytes = 0;

  /** Values that would make an entry larger than `maxEntryBytes` are truncated, with a marker. */
  constructor(maxEntryBytes: number) {
    this.#maxEntryBytes = maxEntryBytes;
  }

  /** Whether the input so far ends between two entries. */
  get isComplete(): boolean {
    return this.#header === "" && this.#field === undefined && this.#values.size === 0;
  }

  /** Returns the entries that end in this chunk. */
  push(chunk: Buffer): JournalEntry[] {
    const text = this.#header + chunk.toString("latin1");
    const entries: JournalEntry[] = [];
    this.#header = "";
    for (let at = 0; at < text.length; ) {
      if (this.#field !== undefined) at = this.#readValue(this.#field, text, at);
      else if (text[at] !== "\n") at = this.#readHeader(text, at);
      else {
        if (this.#values.size > 0) entries.push(this.#takeEntry());
        at += 1;
      }
    }
    return entries;
  }

  /** Reads `NAME=`, or a name, a newline and a size. Returns the offset after it. */
  #readHeader(text: string, start: number): number {
    NAME.lastIndex = start;
    NAME.test(text);
    const end = NAME.lastIndex;
    const isSized = text[end] !== "=";
    const valueStart = end + 1 + (isSized ? SIZE_BYTES : 0);
    if (valueStart > text.length) {
      this.#header = text.slice(start);
      return text.length;
    }
    const size = isSized ? Number(Buffer.from(text.slice(end + 1, valueStart), "latin1").readBigUInt64LE()) : undefined;
    this.#field = { name: text.slice(start, end), value: "", remainingBytes: size, omittedBytes: 0 };
    return valueStart;
  }

  /** Reads up to the newline after the value, or to the end of the text. Returns the offset after it. */
  #readValue(field: Field, text: string, start: number): number {
    const newline = field.remainingBytes === undefined ? text.indexOf("\n", start) : start + field.remainingBytes;
    const end = newline < 0 ? text.length : Math.min(newline, text.length);
    const room = Math.max(MIN_VALUE_BYTES, this.#maxEntryBytes - this.#entryBytes) - field.value.length;
    field.value += text.slice(start, Math.min(end, start + room));
    field.omittedBytes += Math.max(0, end - start - room);
    if (field.remainingBytes !== undefined) field.remainingBytes -= end - start;
    if (end === text.length) return end;
    const [earlier, value] = [this.#values.get(field.name), textOf(field)];
    this.#values.set(field.name, earlier === undefined ? value : [earlier, value].flat());
    this.#entryBytes += value.length;
    this.#field = undefined;
    return end + 1;
  }

  #takeEntry(): JournalEntry {
    const values = this.#values;
    this.#values = new Map();
    this.#entryBytes = 0;
    // Field names consist of capitals, digits and underscores.
    const members = [...values.keys()].sort().map((name) => `"${name}":${JSON.stringify(values.get(name))}`);
    return {
      cursor: String(values.get("__CURSOR")),
      timeMicros: Number(values.get("__REALTIME_TIMESTAMP")),
      bootId: String(values.get("_BOOT_ID")),
      fields: values,
      line: `{${members.join()}}\n`,
    };
  }
}

/** A sized or truncated value may not be valid UTF-8. Its invalid bytes become U+FFFD. */
function textOf({ value, remainingBytes, omittedBytes }: Field): string {
  if (remainingBytes === undefined && omittedBytes === 0) return value;
  const marker = omittedBytes === 0 ? "" : `… [${omittedBytes} more bytes]`;
  return Buffer.from(Buffer.from(value, "latin1").toString() + marker).toString("latin1");
}
