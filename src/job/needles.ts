/** What a file's text must contain for a scan to select any of its records. A substring index rules out the other files. */
export interface IndexNeedles {
  /** A selected record contains at least one needle of every clause, in some case. A needle is ASCII, within one line. */
  readonly clauses: readonly (readonly string[])[];
  /** Whether a needle may also be in the joined text of lines that a container runtime split. */
  readonly joinsLines: boolean;
  /** Set if every record other than a crash is known to be a single line. */
  readonly isSingleLine?: boolean | undefined;
}
