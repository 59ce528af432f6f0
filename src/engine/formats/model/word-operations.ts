/** Operations for the prefixes of application and system messages. */

export type WordOperation =
  /** Reads a known level in any case, or any word of 3 to 12 uppercase letters and digits. */
  | { readonly kind: "level"; readonly field: string | null }
  /**
   * Reads `[ text ]` and any following spaces. The text is trimmed and may contain balanced brackets. With `mayLack`,
   * the field is NULL if the brackets are missing or are not followed by `follower`.
   */
  | {
      readonly kind: "bracketed";
      readonly mayLack?: boolean;
      readonly follower?: string;
      readonly field: string | null;
    }
  /** Reads a syslog host and any following spaces. NULL if the program comes first, as in `su: …` or `su[17]: …`. It can end the line. */
  | { readonly kind: "host"; readonly field: string }
  /**
   * Reads a syslog program: one word, or several before a bracketed PID, as in `Google Chrome[17]`. It is NULL if
   * there is none. Before a bracket that has no PID, the cursor then returns to the preceding space, so the bracket starts the message.
   */
  | { readonly kind: "program"; readonly field: string };
