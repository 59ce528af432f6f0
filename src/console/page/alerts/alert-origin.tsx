/** The likely origin of a firing rule, as its notification names it. */

import type { JSX } from "preact";
import { originSentence } from "../../../analysis/causes/story-text.js";
import type { ListedRule } from "../../../cluster/alerts/listed-rule.js";
import type { OriginEvent } from "../../routes/alerts.js";
import { visible } from "../format.js";
import { useEvents } from "../use-stream.js";

export function AlertOrigin({ listed: { name, state, alerts } }: { readonly listed: ListedRule }): JSX.Element | null {
  const episodes = alerts.flatMap((alert) => (alert.state === "firing" ? alert.id : [])).join();
  const { events } = useEvents<OriginEvent>("alerts/origin", state === "firing" ? { name } : undefined, episodes);
  const chain = events.origin?.origin ?? [];
  const [first] = chain;
  if (state !== "firing" || first === undefined) return null;
  return (
    <p class="alert-origin">
      {visible(originSentence({ chain, evidence: "calls", change: null }, "errors").join())}{" "}
      <span class="muted">{visible(first.node === null ? first.file : `${first.file} on ${first.node}`)}</span>
    </p>
  );
}
