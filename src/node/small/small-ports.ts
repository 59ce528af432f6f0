/** What small queries need from the rest of a node. */

import type { JobStatus } from "../../job/status.js";
import type { HeldLists } from "../../planner/holder/held-lists.js";
import type { SourcePlanner } from "../../planner/planner.js";
import type { Clock } from "../../ports/clock.js";
import type { Exchange } from "../../ports/exchange.js";
import type { Executor } from "../../ports/executor.js";
import type { SourceCatalog } from "../../ports/source-catalog.js";
import type { DriverServices } from "../driver/small-query-hooks.js";

export interface SmallPorts {
  readonly driver: DriverServices;
  readonly clock: Clock;
  readonly exchange: Pick<Exchange, "ask">;
  readonly executor: Executor;
  readonly planner: SourcePlanner;
  readonly lists: HeldLists;
  readonly catalog: Pick<SourceCatalog, "searchBlocks">;
  /** Changes while this node lists files that it has not seen before. */
  readonly newFileCount?: () => number;
  /** Whether this node exceeds its memory budget. */
  readonly isShortOfMemory?: () => boolean;
  /** Whether this node has recently spent much time waiting for a CPU. */
  readonly isShortOfCpu?: () => boolean;
  /** Returns what only nodes know. It is empty in a cluster without credentials, where any caller may act as a node. */
  readonly secret: () => string;
  /** Called when a query has a result or was canceled. */
  readonly onEnded?: (status: JobStatus) => void;
}
