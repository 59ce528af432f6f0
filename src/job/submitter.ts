/** A job's owner and permissions. They are part of the request so that every participating node can enforce them. */

export interface Submitter {
  readonly name: string;
  readonly sources: Sources;
}

/**
 * The submitter of the jobs of alert rules. It is not a valid user name, so these jobs have their own client keys, job
 * limit and share of the threads.
 */
export const RULES_SUBMITTER = "alert rules";

export const isEvaluation = (request: { readonly submitter?: Submitter | undefined }): boolean =>
  request.submitter?.name === RULES_SUBMITTER;

/** The submitter of the queries for the details of notifications. They are admitted like the searches of one user. */
export const EVIDENCE_SUBMITTER = "alert evidence";

/** Whether a submitter's jobs are hidden from lists and logs, and retained apart from those of users. */
export const isAlerting = (name: string | null | undefined): boolean =>
  name === RULES_SUBMITTER || name === EVIDENCE_SUBMITTER;

/** Names of sources, and parts of sources as `NAME:glob`; see `source-rights.ts`. */
export type Sources = "all" | readonly string[];

/** Whether the whole source is included. */
export const includesSource = (sources: Sources, source: string): boolean =>
  sources === "all" || sources.includes(source);

export const forbiddenMessage = ({ name, sources }: Submitter, source: string): string =>
  `${name} may not read ${source} (allowed: ${sources === "all" || sources.length === 0 ? "nothing" : sources.join(", ")})`;
