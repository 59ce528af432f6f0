/** Sets or ends a silence, for the command and the HTTP API. */

import { type Labels, MAX_COMMENT_CHARACTERS } from "../../job/alert-rule.js";
import { CommandError, usageError } from "../exit-codes.js";
import { parseTime, zoneOfTime } from "../time-range.js";
import { withNode } from "./connect.js";
import { replicationNotes } from "./replication-notes.js";

interface SilenceChange {
  /** The zone of a start that has no offset. The default is UTC. */
  readonly zone?: string | undefined;
  readonly name: string;
  /** 0 ends the silence with `id`, or else that of the whole rule. */
  readonly durationMs: number;
  readonly id?: string | undefined;
  readonly labels?: Labels | undefined;
  /** A time as for `--since`, such as `now+2h`. */
  readonly from?: string | undefined;
  readonly comment?: string | undefined;
}

interface ChangedSilence {
  /** Set for a new silence with labels or a start. */
  readonly id?: string;
  /** ISO 8601. */
  readonly from?: string;
  /** Undefined if a silence was ended. */
  readonly until?: string | undefined;
  readonly notes: readonly string[];
}

/** Allows for a start that is rounded down to the minute, and for the time to type it. */
const MAX_PAST_MS = 120_000;

/** An age or a time of day means the past, which would start the silence at once. */
function startOf(text: string, flag: string, zone: string | undefined): number {
  const nowMs = Date.now();
  const fromMs = parseTime(text, nowMs, flag, zoneOfTime(text, zone, {}));
  if (fromMs >= nowMs - MAX_PAST_MS) return fromMs;
  throw usageError(`${flag} ${JSON.stringify(text)} is in the past; write a later date, or now+2h`);
}

/** `prefix` precedes option names in messages. Throws a {@link CommandError}, or the node's refusal. */
export async function changeSilence(
  node: string | undefined,
  { name, durationMs, id, labels = {}, from, comment, zone }: SilenceChange,
  prefix = "--",
): Promise<ChangedSilence> {
  const isScoped = from !== undefined || Object.keys(labels).length > 0;
  if (isScoped && durationMs === 0)
    throw usageError(`to end a silence that has labels or a start, pass only its ${prefix}id`);
  if (id !== undefined && durationMs > 0)
    throw usageError(`${prefix}id selects a silence to end; add ${prefix ? "--end" : "minutes: 0"}`);
  const fromMs = from === undefined ? undefined : startOf(from, `${prefix}from`, zone);
  const isCut = (comment?.length ?? 0) > MAX_COMMENT_CHARACTERS;
  const cut = isCut ? [`${prefix}comment is cut to ${MAX_COMMENT_CHARACTERS} characters`] : [];
  return await withNode(node, async (client): Promise<ChangedSilence> => {
    if (id !== undefined) {
      const { replication } = await client.alerts.endSilence({ name, id });
      return { notes: replicationNotes(replication) };
    }
    if (!isScoped) {
      const { until, replication } = await client.alerts.silenceRule({ name, durationMs, comment });
      return { until, notes: [...cut, ...replicationNotes(replication)] };
    }
    const request = { name, durationMs, labels, fromMs, comment };
    const { replication, notes, ...added } = await client.alerts.addSilence(request);
    return { ...added, notes: [...cut, ...notes, ...replicationNotes(replication)] };
  });
}
