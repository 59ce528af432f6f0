/** Text that a container runtime, a log viewer or syslog puts around each line. See definitions/wrappers.ts. */

import type { Derivation, FieldOperation, FieldSpec, RecordJoin } from "./format.js";

export interface Wrapper {
  /** The prefix in a format string, such as `docker` in `docker:combined`. */
  readonly name: string;
  readonly description: string;
  /** Consumes the wrapper, ending with an `enter` into the inner text. */
  readonly operations: readonly FieldOperation[];
  readonly derivations: readonly Derivation[];
  /** Fields that identify a line's stream. See `RecordJoin`. */
  readonly streams: readonly string[];
  readonly part?: RecordJoin["part"];
  readonly takesBareLines?: RecordJoin["takesBareLines"];
  /** Set with `part`. Every line contains one of these strings. */
  readonly markers?: readonly string[];
  /** The wrapper's own fields. An inner field with the same name or a synonym shadows one. */
  readonly fields: readonly FieldSpec[];
  readonly rejections?: Readonly<Record<string, RegExp>>;
  /** A pattern that detection tests against the first lines of a file. */
  readonly looksLike?: RegExp;
  /** The wrapper cannot be mistaken for anything else, so it wins even if its records are too long to be joined. */
  readonly isUnambiguous?: boolean;
  /** The wrapper is detected only around lines with a format of their own. Otherwise a whole-line format fits better. */
  readonly needsInnerFormat?: boolean;
  /** See `Traits.matchesProse`. */
  readonly matchesProse?: boolean;
  /** Set if the wrapper was inferred. It then names what the inner format must supply, since the wrapper skips it. */
  readonly guess?: { readonly skipsLevel: boolean; readonly skipsText: boolean };
  /** Any program may write inside the wrapper, so a line that the inner format rejects is not damaged. */
  readonly isShared?: boolean;
  /** Captures the name of the program from the start of a nonempty line, if several programs write inside the wrapper. */
  readonly program?: RegExp;
}
