/** A stub node whose services return responses supplied by the test. */

import type { NodeId } from "../../../src/base/ids.js";
import type { GrpcServer } from "../../../src/node/adapters/grpc/services/server.js";
import { NO_PEERS } from "../../../src/node/adapters/memory/exchange.js";
import type { NodeService } from "../../../src/node/node-service.js";
import type { Trust } from "../../../src/node/security/trust.js";
import type { SmallService } from "../../../src/node/small/small-service.js";
import { SourceFinder } from "../../../src/planner/finding/source-files.js";
import { processClock } from "../../../src/runtime/clock.js";
import { TableThread } from "../../../src/sources/catalog/table-thread.js";
import { NodeFeeds } from "../../../src/tail/node-feeds.js";

function admitJob(_key, _request, done) {
  done();
  return () => undefined;
}

const unexpectedCall = (): never => {
  throw new Error("unexpected call");
};

/** Serves a cluster without members that gives these responses, and fails any other request. */
export function answerWith(
  server: GrpcServer,
  answers: Partial<NodeService>,
  trust?: Trust,
  small?: SmallService,
): void {
  const node: NodeService = {
    submit: unexpectedCall,
    status: unexpectedCall,
    watch: unexpectedCall,
    result: unexpectedCall,
    preview: unexpectedCall,
    cancel: unexpectedCall,
    jobs: unexpectedCall,
    jobCounts: unexpectedCall,
    view: () => ({ self: "node-a" as NodeId, members: [] }),
    backlog: () => ({ oldestSubmitMs: undefined, underReplicatedJobs: 0, queuedBytes: 0 }),
    absentMs: () => 0,
    isReady: () => true,
    isJoining: () => false,
    retire: unexpectedCall,
    scannedBytes: () => 0,
    ...answers,
  };
  const finder = new SourceFinder({ describe: unexpectedCall, open: unexpectedCall }, NO_PEERS, processClock);
  const feeds = new NodeFeeds(
    { locationOf: unexpectedCall, scopeOf: unexpectedCall, formatFor: unexpectedCall, thread: new TableThread("") },
    "",
  );
  const tails = { feeds, trust, stopping: new AbortController().signal };
  const refuse = async (): Promise<never> => unexpectedCall();
  const alerts = { list: () => [], apply: refuse, deleteRule: refuse, deleteReceiver: refuse, silence: refuse };
  server.serve({
    node,
    small: { admitJob, ...small },
    finder,
    tails,
    alerts,
    revocations: undefined,
    clearCache: unexpectedCall,
    health: unexpectedCall,
    forget: unexpectedCall,
  });
}
