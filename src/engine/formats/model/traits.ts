/** What a definition declares for detection, which reads these traits and tests no format's name. */

type Lines = readonly Uint8Array[];

export interface SampleLines {
  /** All lines at the start of the file. Columns are inferred from these, so that appending does not change them. */
  readonly head: readonly Uint8Array[];
  /** The lines that formats are tested on, in file order and without empty lines and comments. */
  readonly sampled: readonly Uint8Array[];
  /** The indexes in `sampled` at which a later part of the file starts, possibly within a record. */
  readonly cuts?: readonly number[];
  readonly referenceMs: number;
}

/** The order in which formats are scored. Among formats that parse a sample equally well, the first wins. */
export const SCORED_PRIORITIES = [
  // For a sample in which every line is a JSON object.
  "object",
  // The variants of the Common Log Format.
  "request",
  "specific",
  // Another format in the messages of syslog.
  "carried",
  "general",
  "syslog",
  // Columns that are inferred from the sample, as for logfmt and CSV.
  "structured",
  // An inferred prefix or template. It scores like a general format.
  "guessed",
  // Finds only a time and a message. It scores below a general format.
  "fallback",
] as const;

export type Priority =
  | (typeof SCORED_PRIORITIES)[number]
  /** Accepted without scoring. */
  | "certain"
  /** Defined by a header, and accepted if it parses half of the lines after that header. */
  | "declared"
  /** A wrapper that is scored before all formats, because a line that its inner format rejects would match syslog or JSON. */
  | "container"
  /** Not a file's format, but supplies canonical columns to some lines of a plain or a syslog file. */
  | "plain-details"
  | "syslog-details";

/** The values of a `bareName` that are certainly names, as `nova.compute`, `shop::cart`, `CartService`, `[cart]` and `cart:` are. */
export const IDENTIFIER = /^[^=]*(?:[A-Za-z\d](?:[._$]|::)[A-Za-z_]|[a-z][A-Z]|:$)|^\[.*\]$/;

/** A format that is copied with `...` keeps its traits. One inside a wrapper does not; see `wrapFormat`. */
export interface Traits {
  /** A typical line. A test checks that it is detected as this format. */
  readonly sample?: string;
  /** Fields of `sample`, which the same test checks. Timestamps are in ISO 8601, with microseconds. */
  readonly sampleFields?: Readonly<Record<string, string | number | null>>;
  /** Defaults to `general` or `specific`. With `none`, only a `Detector`, `refine` or `--format` selects the format. */
  readonly priority?: Priority | "none";
  /** Whether to score the format for this sample. By default, it is always scored. */
  readonly isCandidate?: (sample: SampleLines) => boolean;
  /** Lines of a more specific format may match this one too, as with syslog and JSON. It needs a lead to win. */
  readonly isGeneral?: boolean;
  /** By field, values that suggest another format or a prefix. Detection does not count such lines, but queries do. */
  readonly rejections?: Readonly<Record<string, RegExp>>;
  /** Only spaces delimit `field`, so it may be the first word of the message. Unless its values look like names, `otherwise` applies. */
  readonly bareName?: { readonly field: string; readonly otherwise: string };
  /** Other logs match the format by accident. It loses if it misses one of these columns, and `plain` finds it. */
  readonly loose?: readonly ("_time" | "_level")[];
  /** Like `loose`, but only after a guessed prefix. */
  readonly looseAfterPrefix?: readonly ("_time" | "_level")[];
  /** Ordinary messages match the format by accident, so it is no evidence that a syslog header or a prefix is a wrapper. */
  readonly matchesProse?: boolean;
  /** Once the format has won, returns the format string of a variant that suits these lines better. */
  readonly refine?: (lines: Lines) => string | undefined;
  /** For the messages of syslog, returns the format string of a variant to try before this format. */
  readonly refineInSyslog?: (messages: Lines) => string | undefined;
  /** `key=value` pairs may follow the fields of a line. See definitions/pairs.ts. */
  readonly takesPairs?: boolean;
  /** Its role when a mixed file is detected: `none`, or only as the `main` format. By default, it can have any. */
  readonly mixing?: "none" | "main";
  /** Every continuation line is indented, so an unindented line without a header belongs to another program. */
  readonly indentsMessages?: boolean;
  /** The format is `plain`, with or without a time and a level. */
  readonly isPlain?: boolean;
  /** The format reads JSON, but only the keys of one program. */
  readonly hasFixedKeys?: boolean;
  /** Every timestamp has a year and a zone, so it takes precedence over a syslog header that lacks them. */
  readonly hasZone?: boolean;
  /** Matches the lines whose `_time` also applies to the following records that have none. See operators/inherited-times.ts. */
  readonly timedLines?: RegExp;
  /** The header has no year, and a timestamp in its message can supply one. */
  readonly takesYearFromMessage?: boolean;
}
