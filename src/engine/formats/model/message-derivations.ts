/** Derived fields of application and system logs. */

import type { TimeLayout } from "../../time/time-layout.js";

export type MessageDerivation =
  /** Expands a one-character code, such as `I` to `INFO`. Other values are unchanged. */
  | {
      readonly kind: "named";
      readonly from: string;
      readonly field: string;
      readonly names: Readonly<Record<string, string>>;
    }
  /** Finds the level of a message. See {@link LevelSearch}. */
  | { readonly kind: "level-within"; readonly from: string; readonly search?: LevelSearch; readonly field: string }
  /**
   * The text after the level and the timestamp, without the separator that follows them. Either one is left in place if
   * it is part of a sentence or follows a subject, and so is a label such as `DETAIL`. NULL if nothing is removed or nothing remains.
   */
  | {
      readonly kind: "after-header";
      readonly from: string;
      readonly search?: LevelSearch;
      /** As for `time-within`. */
      readonly time?: { readonly layout: TimeLayout; readonly reach: number };
      readonly field: string;
    };

/**
 * How to find a level in the first 100 bytes of a message, or in twice as many if those are not prose and the
 * search is `marked`. The default is `marked`.
 * - `marked`: the first name that is uppercase, is enclosed in `[]`, `<>`, `()`, `||` or tabs, or follows `level=` or
 *   `at=`. A common name also counts as the first word, as the last or padded first word in brackets, or before a colon unless it follows a
 *   word. One of `DIWEF` counts if it is enclosed or padded, or follows nothing but numbers and does not start a sentence.
 *   etcd's `N |` and `C |` count at the start, and so does `[T]` anywhere. A letter before two spaces at the start yields to a name,
 *   and so does the label of Fly.io. Cloud Foundry's stream `ERR` is not a level.
 *   An ordinary word such as `SYSTEM` is the last resort. A part of an identifier, as in `ERR_TIMEOUT`, never counts.
 *   Neither does a name after a word such as `as`, `to` or `level`, unless a colon follows it. A word after `]: ` is a first word,
 *   and so is one of four letters between a timestamp and a colon, such as `dbug:`.
 * - `bare`: a common name counts anywhere.
 * - `strict`: for messages that rarely have a level. Ordinary words never count, nor does a first word such as `Error`.
 */
export type LevelSearch = (typeof LEVEL_SEARCHES)[number];
/** In the order of the constants in `kernels/assembly/levels.ts`. */
export const LEVEL_SEARCHES = ["marked", "bare", "strict"] as const;
