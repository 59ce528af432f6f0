/** `Jobs.Query`: runs a small query for as long as its call is open. */

import { definedOnly } from "../../../../base/defined-only.js";
import type { JobsServer, QueryRequest, QueryResponse } from "../../../../generated/logmr/v1/jobs.js";
import type { JobRequest } from "../../../../job/request.js";
import { guarded } from "../../../../transport/grpc/guarded-server.js";
import type { Refusal } from "../../../../wire/error-details.js";
import { respondWith } from "../../../../wire/frames.js";
import { resultMessagesOf } from "../../../../wire/result-pages.js";
import { openedToWire } from "../../../../wire/wire-snapshot.js";
import type { Permit } from "../../../security/rights.js";
import type { SmallOutcome, SmallRequest, SmallService } from "../../../small/small-service.js";
import type { Gate } from "./gate.js";
import { invalid, noResult, submitRefusal } from "./job-refusals.js";
import { checkSubmit } from "./jobs-service.js";

export const queryHandler =
  (small: SmallService, gate: Gate): JobsServer["query"] =>
  (call) => {
    const request = checkQuery(call.request, gate.permit(call));
    const answer = (outcome: SmallOutcome): void => {
      const refusal =
        outcome.kind === "refused"
          ? submitRefusal(outcome.refusal)
          : outcome.kind === "canceled"
            ? noResult(outcome.status)
            : undefined;
      respondWith(call, messagesOf(outcome), () => (refusal === undefined ? call.end() : call.emit("error", refusal)));
    };
    const { isFollowUp, omitsLateNodes, isInSurge, reportsStalls } = call.request;
    const onStalled = (nodes: readonly string[]): void => {
      if (reportsStalls === true) call.write({ part: { $case: "stalled", value: { nodes: [...nodes] } } });
    };
    const terms = { isFollowUp, omitsLateNodes, isInSurge, onStalled: guarded(call, onStalled) };
    if ("details" in request) call.emit("error", request);
    else if (!call.cancelled) call.on("cancelled", small.run({ ...request, ...terms }, guarded(call, answer)));
  };

function* messagesOf(outcome: SmallOutcome): Generator<QueryResponse, void> {
  const { kind, opened, state } = outcome;
  if (opened !== undefined) yield { part: { $case: "opened", value: openedToWire(opened) } };
  if (state !== undefined) yield { part: { $case: "state", value: Buffer.from(state) } };
  if (kind === "job" || kind === "declined")
    yield { part: { $case: "needsJob", value: { isDeclined: kind === "declined" } } };
  if (kind !== "result") return;
  for (const value of resultMessagesOf(outcome.status, outcome.table, true)) yield { part: { $case: "result", value } };
}

function checkQuery(
  { clientKey, request: query, snapshot }: QueryRequest,
  { submitter, maxJobs }: Permit,
): SmallRequest | Refusal {
  if (clientKey === "" || snapshot?.key === "") return invalid("client_key and snapshot.key must not be empty");
  const check = (wire: QueryRequest["request"], key: string): JobRequest | Refusal => {
    const checked = checkSubmit(wire && { ...wire, continues: undefined, series: undefined }, key);
    if ("details" in checked) return checked;
    return checked.code === undefined
      ? { ...checked, ...definedOnly({ submitter }) }
      : invalid("user code needs a job; call Submit");
  };
  const request = query === undefined && snapshot !== undefined ? undefined : check(query, clientKey);
  if (request !== undefined && "details" in request) return request;
  if (snapshot === undefined) return { clientKey, request, maxJobs };
  const listed = check(snapshot.request, snapshot.key);
  if ("details" in listed) return listed;
  const state = snapshot.state.length === 0 ? undefined : snapshot.state;
  return {
    clientKey,
    request,
    maxJobs,
    mayGuess: snapshot.mayGuess,
    snapshot: { key: snapshot.key, request: listed, state, isForJobs: snapshot.isForJobs },
  };
}
