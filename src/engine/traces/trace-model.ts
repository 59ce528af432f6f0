/** The lines of a stack trace, and the exceptions that the reader for each runtime finds in them. */

export interface Thrown {
  /** As the log spells it, such as `KeyError` or `java.net.ConnectException`. A crash without a type has the runtime's word, such as `panic`. */
  readonly type: string;
  /** The first line of the message, or an empty string. */
  readonly message: string;
  /** The top frame of the application's own code, such as `product (shop.py)`. Line numbers change with each release. */
  readonly frame: string | null;
}

/** A reader sets the frame once it reaches it. */
export type OpenThrown = { -readonly [Key in keyof Thrown]: Thrown[Key] };

export interface TraceLine {
  /** The width of the margin, which includes the bars of Python's exception groups and the arrow of loguru. */
  readonly indent: number;
  /** Without the margin and trailing white space. */
  readonly text: string;
}

export interface TraceReader {
  /** Whether a line shows that the trace is of this runtime. */
  recognizes(text: string): boolean;
  /** `at` is the first line that was recognized. Returns the root cause first, or nothing if the lines name no exception. */
  read(lines: readonly TraceLine[], at: number): readonly Thrown[];
}

export function lineOf(line: string): TraceLine {
  let [indent, end] = [0, line.length];
  while (indent < end && " \t|>".includes(line.charAt(indent))) indent += 1;
  while (end > indent && line.charCodeAt(end - 1) <= 0x20) end -= 1;
  return { indent, text: line.slice(indent, end) };
}

export const textAt = (lines: readonly TraceLine[], at: number): string => lines[at]?.text ?? "";

export const thrownOf = (type: string, message: string): OpenThrown => ({ type, message, frame: null });

/** Omits the directory, which may be named after a release. */
export function frameOf(name: string, path: string): string {
  const file = path.slice(Math.max(path.lastIndexOf("/"), path.lastIndexOf("\\")) + 1);
  return name === "" ? file : `${name} (${file})`;
}

/** Returns the text after the first of `leads` with which it starts. */
export function afterLead(text: string, ...leads: readonly string[]): string | undefined {
  const lead = leads.find((one) => text.startsWith(one));
  return lead === undefined ? undefined : text.slice(lead.length);
}
