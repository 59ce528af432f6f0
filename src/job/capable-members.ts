/** Decides which members can work on a job. */

import type { ScanHeader } from "./manifest.js";

/** What a job requires of a member. */
export type JobNeeds = Pick<ScanHeader, "semanticsVersion" | "request">;

export interface Capabilities {
  readonly semanticsVersion: number;
  readonly allowsCode?: boolean;
}

/** Returns a predicate for the nodes that can work on a job. Other nodes cannot even merge its partials. */
export const computes =
  ({ semanticsVersion, request }: JobNeeds): ((node: Capabilities) => boolean) =>
  (node) =>
    node.semanticsVersion === semanticsVersion && (request.code === undefined || node.allowsCode === true);
