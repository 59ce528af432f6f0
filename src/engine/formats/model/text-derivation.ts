/** Derivations that normalize text fields. */

export type TextDerivation =
  /** An alias. */
  | { readonly kind: "same"; readonly from: string; readonly field: string }
  /** `from`, or `other` if that is NULL. */
  | { readonly kind: "either"; readonly from: string; readonly other: string; readonly field: string }
  /** The first address of a list, without brackets and port: `[2001:db8::8]:443` becomes `2001:db8::8`. */
  | { readonly kind: "address"; readonly from: string; readonly field: string }
  /**
   * Strips the brackets and port from a single address and leaves lists unchanged. Done in place, since it rarely
   * applies.
   */
  | { readonly kind: "without-port"; readonly from: string; readonly field: string }
  /** Strips the scheme and host from an absolute URL. */
  | { readonly kind: "local-path"; readonly from: string; readonly field: string }
  /** Decodes `%hh` escapes. With `plus`, also decodes `+` as a space. */
  | { readonly kind: "blanks"; readonly from: string; readonly plus: boolean; readonly field: string }
  /** The sum of a list such as `2.000, 0.250 : -`, to the microsecond. NULL if it has no numbers. */
  | { readonly kind: "total"; readonly from: string; readonly type: "i64" | "f64"; readonly field: string }
  /** The optionally quoted value after a label, up to `, ` or the end. */
  | { readonly kind: "labelled"; readonly from: string; readonly label: string; readonly field: string }
  /** The first group of a pattern that is anchored at the start. NULL if it does not match, or is empty or `-`. */
  | { readonly kind: "match"; readonly from: string; readonly pattern: string; readonly field: string }
  /** A field inside a text; see assembly/embedded-fields.ts. `isDecoded`: the escapes of that text were decoded before. */
  | {
      readonly kind: "embedded";
      readonly from: string;
      readonly key: string;
      readonly isDecoded: boolean;
      /** Defaults to `pairs`. */
      readonly syntax?: FieldSyntax;
      /** Whether the later lines of a record are searched if the first one lacks the field. */
      readonly inAllLines?: boolean;
      /** If set, the field is looked up only in the rows where this one is NULL. */
      readonly unless?: string;
      readonly field: string;
    }
  /** The client or the user that the first line of a message names. See assembly/find-client.ts and find-user.ts. */
  | { readonly kind: "client" | "user"; readonly from: string; readonly field: string }
  /** Extends a text that ends with the first line of a record to its other lines. Done in place. */
  | { readonly kind: "continued"; readonly from: string; readonly field: string }
  /** Replaces the inner text of a record's first line with the joined text of all its lines. Done in place. */
  | { readonly kind: "joined-text"; readonly from: string; readonly field: string }
  /** Decodes JSON escapes. */
  | { readonly kind: "unescape"; readonly from: string; readonly field: string }
  /** Combines a separate date and time, such as `2026-03-02` and `10:37:05`. */
  | { readonly kind: "date-time"; readonly from: string; readonly clock: string; readonly field: string }
  /** NULL for integers below 1, such as the status of a request without a response. */
  | { readonly kind: "positive"; readonly from: string; readonly field: string };

/**
 * Which fields a text has, in the order of the constants in `kernels/assembly/embedded-fields.ts`:
 * - `pairs`: `key: value` counts only after a comma.
 * - `clauses`: failing that, it counts at the start of any clause, and then XML counts.
 * - `xml`: like `clauses`, but XML takes precedence.
 * - `own-xml`: like `xml`, but attributes and elements take precedence over the data that a record names itself.
 */
export const FIELD_SYNTAXES = ["pairs", "clauses", "xml", "own-xml"] as const;
export type FieldSyntax = (typeof FIELD_SYNTAXES)[number];
