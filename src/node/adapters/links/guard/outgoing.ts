/** Decides what a restricted node is told about a query. The compiler requires a decision for each field. */

import { assert } from "../../../../base/assert.js";
import type { Member } from "../../../../cluster/member.js";
import type { MapPlan } from "../../../../engine/plan.js";
import { excerptWith } from "../../../../job/excerpt.js";
import { type Holder, type Manifest, type ScanHeader, treeShapeOf } from "../../../../job/manifest.js";
import type { JobRequest } from "../../../../job/request.js";
import { filesOf, type Vertex } from "../../../../job/tree.js";
import type { HolderRequest, HolderTask } from "../../../../ports/holder-requests.js";
import type { CatalogRequest, PruneRequest, StandInRequest } from "../../../../ports/source-catalog.js";

type Disclosure<Shape> = Readonly<Record<keyof Required<Shape>, boolean>>;

const REQUEST: Disclosure<JobRequest> = {
  ...{ sql: true, also: true, format: true, inputs: true, accessLogsOnly: true, lookups: true, submitter: true },
  ...{ sinceMs: true, untilMs: true, sinceOffsetMicros: true, untilOffsetMicros: true, timeZone: true },
  ...{ seek: true, extent: true, ignoresIndexes: true, repeats: true, continues: true, priority: true },
  ...{ allowIncomplete: true, deadlineMs: true, maxResultBytes: true },
  returnsUtc: true,
  rangeLacksZone: false,
  countsNearMisses: true,
  arrivals: true,
  // A title can name a rule or a dashboard.
  ...{
    title: false,
    code: false,
    series: false,
    dropsHolders: false,
    endsWithCaller: false,
    durability: false,
    expectHolders: false,
  },
};

const MANIFEST: Disclosure<Manifest> = {
  jobId: true,
  planner: true,
  semanticsVersion: true,
  isClusterJob: true,
  nowMs: true,
  ...{ spanLevel: true, planDigest: true, seek: true, extent: true, readsStoredView: true },
  // These are replaced.
  ...{
    request: false,
    clientKey: false,
    kinds: false,
    files: false,
    precedingFiles: false,
    parts: false,
    compiledMap: false,
  },
  ...{ zones: false, inputs: false, indexed: false, lacking: false, unneeded: false, dropped: false, gaps: false },
  ...{ notes: false, typedNotes: false, omitsHolders: false, hasInferredTypes: false, expandedFrom: false },
  replaced: false,
  mayDropHolders: false,
  submittedMs: false,
  isFollowUp: false,
  endsWithCaller: false,
  widenings: false,
  hasSeveralAccessLogs: false,
};

const QUESTION: Disclosure<PruneRequest & StandInRequest> = {
  ...{ source: true, glob: true, detail: true, needsLineage: true, seekMs: true, extent: true, summary: true },
  ...{
    isExact: true,
    arrivals: true,
    selections: true,
    format: true,
    samplesKeys: true,
    bundlesLogs: true,
    submitter: true,
  },
  ...{ needles: true, keptGenerations: true, listing: true, keptEntries: false, standIn: false },
  presumesAppends: true,
  bisects: true,
};

const disclosed = <Shape extends object>(whole: Shape, fields: Readonly<Record<string, boolean>>): Shape =>
  Object.fromEntries(Object.entries(whole).filter(([name]) => fields[name] === true)) as Shape;

export const grantedTo = ({ restricted }: Member): readonly string[] => restricted?.sources ?? [];

/** The functions of this file throw if a bug in planning or placement would send a node what is not its own. */
function assertOwn(member: Member, entries: readonly Holder[]): void {
  const isOwn = ({ source, node }: Holder): boolean => node === member.id && grantedTo(member).includes(source);
  assert(entries.length > 0 && entries.every(isOwn), `${member.name} is asked only about its own logs`);
}

export function questionFor<Asked extends CatalogRequest>(member: Member, question: Asked): Asked {
  assertOwn(member, [{ source: question.source, node: "standIn" in question ? null : member.id }]);
  return disclosed(question, QUESTION);
}

/** A format has column names and lines of a header, so those of other sources are omitted. The node then cannot compile the plan. */
function headerFor<Header extends ScanHeader>(member: Member, header: Header, map: MapPlan): Header {
  const kinds = header.kinds?.filter(({ source }) => grantedTo(member).includes(source));
  const isCompilable = header.parts === undefined && kinds?.length === header.kinds?.length;
  return {
    ...disclosed(header, MANIFEST),
    clientKey: "",
    request: disclosed(header.request, REQUEST),
    kinds: kinds?.map((kind) => ({ ...kind, paths: [] })),
    ...(!isCompilable && { compiledMap: JSON.stringify(map) }),
  };
}

/** Returns the request with only the member's own task and questions. Without `map`, nothing is scanned. */
export function holderRequestFor(
  member: Member,
  request: HolderRequest,
  map: MapPlan | undefined,
): HolderRequest & { readonly tasks: readonly [HolderTask] } {
  const { action, isOfSnapshot, submitter, isFollowUp, omitsLate, header } = request;
  const task = request.tasks.find(({ holder }) => holder === member.id);
  assert(task !== undefined, `${member.name} has a task`);
  const questions = task.questions
    .flatMap(({ index }) => request.questions[index] ?? [])
    .map((one) => questionFor(member, one));
  if (task.lists.length > 0 || questions.length === 0)
    assertOwn(
      member,
      task.lists.map(({ entry }) => entry),
    );
  const own = { ...task, questions: task.questions.map(({ slots }, index) => ({ index, slots })) };
  return {
    action,
    isOfSnapshot,
    submitter,
    isFollowUp,
    omitsLate,
    questions,
    header: header && map && headerFor(member, header, map),
    tasks: [own],
  };
}

/** Returns the excerpt with only the entries of a span. */
export function excerptFor(member: Member, manifest: Manifest, span: Vertex, map: MapPlan): Uint8Array {
  const { first, end } = filesOf(treeShapeOf(manifest), span);
  assertOwn(member, manifest.files.slice(first, end));
  return excerptWith(headerFor(member, manifest, map), manifest, [span]);
}
