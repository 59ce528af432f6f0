/** Describes the lines that were stored under a temporary name, and that the log itself would not have stored. */

export interface TemporaryCopy {
  readonly log: string;
  /** The path of the file before it replaced the log. Undefined if the user may not read it. */
  readonly temporary: string | undefined;
  /** Whether the log has forgotten records. Otherwise, it is `off`. */
  readonly hasForgotten: boolean;
}

/** Returns the sentences for a note or a warning. */
export function temporaryCopyText({ log, temporary, hasForgotten }: TemporaryCopy): string {
  const name = temporary === undefined ? "a temporary name" : `the temporary name "${temporary}"`;
  return hasForgotten
    ? `"${log}" has forgotten records, and a new version of it was copied under ${name}. That copy is being erased.`
    : `"${log}" is off in --keep, but the lines that were copied under ${name} are stored. To remove them, run logmr forget.`;
}
