/** Refuses the calls that are meant for a whole cluster. On a restricted node, they would succeed, and change only that node. */

import { ServerInterceptingCall, type ServerInterceptor } from "@grpc/grpc-js";
import { restrictedNodeError } from "./admin-service.js";
import { refusedCall } from "./job-refusals.js";

/** Deleting stays possible, because an earlier release may have stored rules and dashboards on this node. */
const CLUSTER_WIDE_CALLS: ReadonlySet<string> = new Set([
  "/logmr.v1.Alerts/AddSilence",
  "/logmr.v1.Alerts/ApplyRules",
  "/logmr.v1.Alerts/SilenceRule",
  "/logmr.v1.Cluster/Forget",
  "/logmr.v1.Cluster/RetireMember",
  "/logmr.v1.Cluster/Revoke",
  "/logmr.v1.Dashboards/ApplyDashboards",
]);

export const refuseClusterWideCalls: ServerInterceptor = ({ path }, call) =>
  CLUSTER_WIDE_CALLS.has(path) ? refusedCall(call, restrictedNodeError()) : new ServerInterceptingCall(call);
