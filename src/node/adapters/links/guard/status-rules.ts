/** Rebuilds the status of a restricted node. */

import { decodeJson } from "../../../../base/json-bytes.js";
import { orElse } from "../../../../base/or-else.js";
import { type LinkStatus, MAX_REPORTED_THREADS } from "../../../../cluster/links/link-messages.js";
import { MAX_GATEWAYS, MAX_RESTRICTED_SOURCES } from "../../../../cluster/member.js";
import { DESCRIPTION_LIMITS } from "../../../../job/description-limits.js";
import * as rule from "./rules.js";

const MAX_STATUS_BYTES = 32 * 1024;

const statusRule = rule.object<LinkStatus>({
  incarnation: rule.count(2 ** 52, 1),
  threads: rule.count(MAX_REPORTED_THREADS, 1),
  zone: rule.zone,
  process: rule.text(64),
  version: rule.matching(/^[\w.+-]{1,32}$/),
  gateways: rule.list(rule.matching(/^\w{1,64}$/), MAX_GATEWAYS),
  sources: rule.list(
    rule.object({ name: rule.text(64), isJournal: rule.flag, isKeptInCluster: rule.flag }),
    MAX_RESTRICTED_SOURCES,
  ),
  twins: rule.list(rule.matching(/^[\da-f.:]{1,45}$/), 2),
  returnMs: rule.optional(rule.between(0, Infinity)),
  clockSkewMs: rule.optional(rule.count(DESCRIPTION_LIMITS.timeMs, -DESCRIPTION_LIMITS.timeMs)),
  sentMs: rule.optional(rule.time),
});

/** Throws an `InvalidReply`. */
export const linkStatusOf = (bytes: Uint8Array): LinkStatus =>
  statusRule(bytes.length > MAX_STATUS_BYTES ? undefined : orElse(() => decodeJson(bytes), undefined), "status");
