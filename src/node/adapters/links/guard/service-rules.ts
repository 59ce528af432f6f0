/** Rebuilds what a restricted node replies to `tail`, `doctor` and `forget`. */

import { MAX_RESTRICTED_SOURCES, type Member } from "../../../../cluster/member.js";
import type {
  ForgetResponse,
  ForgottenLogs,
  KeeperFailure,
  KeeperHealth,
  KeepQuota,
  NodeHealth,
  NodeLoad,
  SpaceUse,
  UnclearedNode,
  UnreadableLogs,
} from "../../../../generated/logmr/v1/cluster.js";
import type { Note } from "../../../../generated/logmr/v1/jobs.js";
import type {
  FeedBatch,
  FileGap,
  FilePosition,
  SearchNotes,
  TailRecord,
  TailValue,
} from "../../../../generated/logmr/v1/tail.js";
import { DESCRIPTION_LIMITS } from "../../../../job/description-limits.js";
import { grantedTo } from "./outgoing.js";
import * as rule from "./rules.js";

const { fixed, flag, list, object, optional, sentence, text, time } = rule;
const MAX_ITEMS = 1_000;
/** The most that one batch of a tail has, of records and of anything else. */
export const MAX_BATCH_FIELDS = 2 ** 18;
export const MAX_TAIL_MICROS = 1_000n * BigInt(DESCRIPTION_LIMITS.timeMs);

/** Decoding has already given these their types. */
const anyText = rule.where<string>((value) => typeof value === "string");
const anyValue = rule.where<TailValue["kind"]>(() => true);
const uint32 = rule.count(2 ** 32);
const amount = rule.between(0, 2 ** 63);
const offset = rule.bigCount(2n ** 53n);

const record = object<TailRecord>({
  time: optional(rule.bigCount(MAX_TAIL_MICROS, -MAX_TAIL_MICROS)),
  ...{ offset, raw: anyText, message: optional(anyText), isContext: flag },
  level: optional(rule.oneOf(["trace", "debug", "info", "warn", "error", "fatal"])),
  values: list(object<TailValue>({ kind: anyValue }), MAX_ITEMS),
});

const position = object<FilePosition>({
  ...{ id: uint32, path: text(), offset, log: text(), identity: text(), birthtimeMs: time },
  ...{ headBytes: uint32, headCrc32: uint32, lastCrc32: uint32, isIgnored: flag, hasBatches: optional(flag) },
  encrypted: rule.dropped,
});

const note = object<Note>({
  code: rule.matching(/^[a-z\d-]{1,64}$/),
  files: list(text(), 100),
  parameters: rule.dictionary(sentence, 32),
  text: sentence,
  gaps: fixed([]),
});

export const batchRule = object<FeedBatch>({
  feed: fixed(""),
  container: optional(object({ name: text(), project: text(), service: text() })),
  path: text(),
  records: list(record, MAX_BATCH_FIELDS),
  gaps: list(
    object<FileGap>({ kind: rule.matching(/^[a-z-]{1,40}$/), path: text(), message: sentence }),
    MAX_BATCH_FIELDS,
  ),
  positions: list(position, MAX_BATCH_FIELDS),
  removed: list(uint32, MAX_BATCH_FIELDS),
  notes: optional(object<SearchNotes>({ notes: list(note, 100) })),
});

const quota = object<KeepQuota>({
  ...{ glob: sentence, ageMs: amount, isEvicting: flag, isUnmatched: flag },
  ...{
    maxBytes: optional(rule.between(0, Infinity)),
    storedBytes: optional(amount),
    capacityBytes: optional(rule.between(-Infinity, Infinity)),
    dailyBytes: optional(amount),
  },
});

const largest = list(object<SpaceUse>({ name: sentence, storedBytes: amount }), 100);

export function healthRule(member: Member): rule.Rule<NodeHealth> {
  const source = rule.oneOf(grantedTo(member));
  const keeper = object<KeeperHealth>({
    ...{ source, pause: rule.oneOf(["", "disk-full", "spool-full", "starting"]), damagedSegment: sentence },
    ...{ lagMs: time, delayMs: time, minFreeDisk: rule.between(0, 1), storedBytes: amount, lostFiles: uint32 },
    ...{ oldestMs: optional(time), missingFromMs: optional(time), missingToMs: optional(time) },
    failures: list(object<KeeperFailure>({ task: sentence, reason: sentence }), 32),
    ...{ quotas: list(quota, MAX_ITEMS), largest, largestWithoutQuota: largest },
  });
  return object<NodeHealth>({
    id: fixed(member.id),
    freeDisk: optional(rule.between(0, 1)),
    keepers: list(keeper, MAX_RESTRICTED_SOURCES),
    stalledKeepers: list(source, MAX_RESTRICTED_SOURCES),
    unreadable: list(
      object<UnreadableLogs>({
        source,
        count: uint32,
        path: sentence,
        problem: sentence,
        isTimeout: optional(rule.flag),
      }),
      MAX_RESTRICTED_SOURCES,
    ),
    kubernetesProblem: sentence,
    certificates: fixed({}),
    probes: fixed([]),
    load: optional(
      object<NodeLoad>({
        isStarved: rule.flag,
        refusedQueries: uint32,
        lateMembers: fixed([]),
        degradedMembers: fixed([]),
      }),
    ),
  });
}

export function forgetRule(member: Member): rule.Rule<ForgetResponse> {
  const [name, source] = [fixed(member.name), rule.oneOf(grantedTo(member))];
  return object<ForgetResponse>({
    logs: list(
      object<ForgottenLogs>({ node: name, source, records: offset, bytes: offset, examples: list(anyText, 100) }),
      MAX_RESTRICTED_SOURCES,
    ),
    failures: list(object<UnclearedNode>({ name, reason: sentence }), MAX_ITEMS),
    uncleared: fixed([]),
    rules: fixed([]),
    files: fixed([]),
  });
}
