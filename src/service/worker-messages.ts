/** Messages between the server and a worker process, which runs one request at a time. */

import type { Failure } from "./failure.js";
import type { Output } from "./route.js";
import type { Scope } from "./scope.js";

export interface Assignment {
  /** The name of the route. */
  readonly name: string;
  readonly json: unknown;
  readonly scope: Scope;
  /** Requests with the same affinity run in the same worker if it is idle. */
  readonly affinity?: string | undefined;
  /** Whether the request was admitted before, and starts over. */
  readonly isAdmitted?: boolean;
}

/**
 * `assignment` is an {@link Assignment} as JSON. `written` acknowledges one `write`. `cancel` stops the queries of the current request
 * on a cluster.
 */
export type ToWorker = { readonly assignment: string } | "written" | "cancel";

export type FromWorker =
  | { readonly kind: "start"; readonly output: Output; readonly headers: Readonly<Record<string, string>> }
  | { readonly kind: "write"; readonly text: string }
  | { readonly kind: "end"; readonly failure: Failure | undefined; readonly isReusable: boolean };
