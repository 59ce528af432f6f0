/**
 * The reduction tree of a job: ranges on a fixed grid within each file, and a tree with a fan-in of 16 over the files.
 * It depends only on the manifest.
 *
 * A range vertex at level j covers [index · 16^j MiB, (index + 1) · 16^j MiB) of its file. A file's top range is the
 * lowest one that covers the whole file. A files vertex at level h ≥ 1 covers files [index · 16^h, (index + 1) · 16^h)
 * of the sorted list. The children of level 1 are the files' top ranges.
 *
 * In a large job, up to {@link RUN_SPANS} consecutive spans of a file are a *run*, which takes their place among their
 * parent's children, and is scanned as one span. A run never includes the end of its file, so an append leaves it intact.
 *
 * In a cluster with several zones, the root has one child per zone: the root restricted to that zone's spans. Such a
 * zone vertex has the same children as the unrestricted vertex, each restricted in turn.
 */

import { assert } from "../base/assert.js";

export const LEAF_BYTES = 1024 * 1024;
export const FAN_IN = 16;
/** The same for every job and cluster, so that a run stays cached when either grows. */
const RUN_SPANS = 8;

interface Restriction {
  /** Restricts a vertex above the spans to the spans of one zone. An index into `Manifest.zones`. */
  readonly zone?: number;
}

export interface RangeVertex extends Restriction {
  readonly kind: "range";
  readonly file: number;
  readonly level: number;
  readonly index: number;
  /** Set for a run: the number of ranges from `index` on, at least two. */
  readonly count?: number;
}

export interface Run extends RangeVertex {
  readonly count: number;
}

export interface FilesVertex extends Restriction {
  readonly kind: "files";
  readonly level: number;
  readonly index: number;
}

export type Vertex = RangeVertex | FilesVertex;

/** The level at which vertices are assigned to nodes. Chosen at submission so that each node gets several. */
export interface SpanLevel {
  readonly kind: "range" | "files";
  readonly level: number;
  /** Whether consecutive ranges form runs. */
  readonly hasRuns?: true;
}

export interface TreeShape {
  readonly spanLevel: SpanLevel;
  /**
   * `group` identifies the file's holders; a span never mixes groups. `isWhole` marks a file that can only be read
   * sequentially, so its top range is a span at any span level. `growsFrom` marks a file that is being appended to: a
   * range that ends at or after this offset is divided down to its leaves, so that a later job scans only new leaves.
   * Without runs, only repeated jobs set it: a query that runs once would just pay for up to 30 more vertices per file.
   */
  readonly files: readonly {
    readonly bytes: number;
    readonly group: string;
    readonly isWhole?: boolean;
    readonly growsFrom?: number;
    /** A run ends before this offset. The default is the file's size. */
    readonly sealedBytes?: number;
    /** The entry is never part of a span of several files. */
    readonly isAlone?: boolean;
    /** The tree has no vertex for this file. Applies to whole groups, and never to all files. */
    readonly isOmitted?: boolean;
  }[];
  /** Returns the zone of a span, as in `Restriction`. Absent if the cluster has only one zone. */
  readonly zoneOf?: (span: Vertex) => number | undefined;
}

/** A half-open byte range of a file. */
export interface ByteRange {
  readonly start: number;
  readonly end: number;
}

/**
 * Returns the canonical name of a vertex within its job, such as `r0.1.3` (file 0, level 1, index 3), `r0.1.8+5` (a run of five),
 * `f1.0`, or `f1.0@2` (the same in zone 2).
 */
export function vertexName(vertex: Vertex): string {
  const prefix = vertex.kind === "range" ? `r${vertex.file}.` : "f";
  return `${prefix}${vertex.level}.${vertex.index}${isRun(vertex) ? `+${vertex.count}` : ""}${vertex.zone === undefined ? "" : `@${vertex.zone}`}`;
}

const VERTEX_NAME = /^(?:r(\d{1,9})\.|f)(\d{1,2})\.(\d{1,9})(?:\+([2-9])|@(\d{1,4}))?$/;

/**
 * Inverse of {@link vertexName}. Returns undefined for invalid names. Use {@link hasVertex} to check that the vertex
 * exists.
 */
export function parseVertexName(name: string): Vertex | undefined {
  const match = VERTEX_NAME.exec(name);
  if (match === null) return undefined;
  const [, file, level, index, count, zone] = match;
  const place = { level: Number(level), index: Number(index), ...(zone !== undefined && { zone: Number(zone) }) };
  if (file === undefined) return count === undefined ? { kind: "files", ...place } : undefined;
  return { kind: "range", file: Number(file), ...place, ...(count !== undefined && { count: Number(count) }) };
}

export const isRun = (vertex: Vertex): vertex is Run => vertex.kind === "range" && vertex.count !== undefined;

/** Returns the first `spans` ranges from a vertex on, as one vertex. */
export const prefixOf = ({ file, level, index }: RangeVertex, spans: number): RangeVertex => ({
  kind: "range",
  file,
  level,
  index,
  ...(spans > 1 && { count: spans }),
});

/** Returns the spans of a run, or else the vertex itself. */
export const withoutRun = <Given extends Vertex>(vertex: Given): readonly (Given | RangeVertex)[] =>
  isRun(vertex)
    ? Array.from({ length: vertex.count }, (_, at) => prefixOf({ ...vertex, index: vertex.index + at }, 1))
    : [vertex];

/** Returns the number of spans in the run that starts at a range: 1 if there is none. */
function runLengthAt(shape: TreeShape, first: RangeVertex): number {
  const file = shape.files[first.file];
  if (shape.spanLevel.hasRuns !== true || file === undefined || first.index % RUN_SPANS !== 0) return 1;
  const sealedRanges = Math.ceil((file.sealedBytes ?? file.bytes) / gridBytes(first.level)) - 1;
  return isSpan(shape, first) ? Math.max(1, Math.min(RUN_SPANS, sealedRanges - first.index)) : 1;
}

const unrestricted = ({ zone: _zone, ...vertex }: Vertex): Vertex => vertex;

const gridBytes = (level: number): number => LEAF_BYTES * FAN_IN ** level;

/** Returns the level of the smallest grid range that covers `bytes` from offset 0. */
export function topLevelOf(bytes: number): number {
  let level = 0;
  while (gridBytes(level) < bytes) level += 1;
  return level;
}

export function rangeOf(vertex: RangeVertex, fileBytes: number): ByteRange {
  const size = gridBytes(vertex.level);
  return { start: vertex.index * size, end: Math.min((vertex.index + (vertex.count ?? 1)) * size, fileBytes) };
}

const topRange = (shape: TreeShape, file: number): RangeVertex => {
  const entry = shape.files[file];
  assert(entry !== undefined, `the job has a file ${file}`);
  return { kind: "range", file, level: topLevelOf(entry.bytes), index: 0 };
};

/** Returns the vertex whose partial is the result. For a job without files, this is an empty files vertex. */
export function rootOf(shape: TreeShape): Vertex {
  if (shape.files.length === 1) return topRange(shape, 0);
  return { kind: "files", level: levelOverFiles(shape.files.length), index: 0 };
}

/** Returns the level of the lowest files vertex that covers `count` files. */
function levelOverFiles(count: number): number {
  let level = 1;
  while (FAN_IN ** level < count) level += 1;
  return level;
}

/** Tests whether a vertex is the root, or the root restricted to a zone. */
export const isTop = (shape: TreeShape, vertex: Vertex): boolean =>
  vertexName(unrestricted(vertex)) === vertexName(rootOf(shape));

export function hasVertex(shape: TreeShape, vertex: Vertex): boolean {
  if (isOmitted(shape, vertex)) return false;
  if (vertex.zone !== undefined) {
    return hasVertex(shape, unrestricted(vertex)) && !isSpan(shape, vertex) && spansOf(shape, vertex).length > 0;
  }
  if (vertex.kind === "range") {
    const entry = shape.files[vertex.file];
    if (entry === undefined || vertex.level > topLevelOf(entry.bytes)) return false;
    if (isRun(vertex)) return vertex.count <= runLengthAt(shape, prefixOf(vertex, 1));
    return vertex.index === 0 || vertex.index * gridBytes(vertex.level) < entry.bytes;
  }
  const root = rootOf(shape);
  if (root.kind === "range" || vertex.level < 1 || vertex.level > root.level) return false;
  return vertex.index === 0 || vertex.index * FAN_IN ** vertex.level < shape.files.length;
}

/** Returns the vertices to merge for a vertex. A leaf and an empty job have none. */
export function childrenOf(shape: TreeShape, vertex: Vertex): readonly Vertex[] {
  const { zone } = vertex;
  if (zone !== undefined) {
    return gridChildrenOf(shape, vertex).flatMap((child) => {
      const zones = zonesOf(shape, child);
      return zones.includes(zone) ? [zones.length === 1 ? child : { ...child, zone }] : [];
    });
  }
  const isDividedByZone = shape.zoneOf !== undefined && isTop(shape, vertex) && !isSpan(shape, vertex);
  return isDividedByZone ? zonesOf(shape, vertex).map((zone) => ({ ...vertex, zone })) : gridChildrenOf(shape, vertex);
}

const zonesOf = (shape: TreeShape, vertex: Vertex): readonly number[] => [
  ...new Set(spansOf(shape, vertex).flatMap((span) => shape.zoneOf?.(span) ?? [])),
];

/** Returns the children of a vertex regardless of zones. */
export function gridChildrenOf(shape: TreeShape, vertex: Vertex): readonly Vertex[] {
  if (vertex.kind === "range") {
    if (isRun(vertex)) return withoutRun(vertex);
    if (vertex.level === 0) return [];
    const { start, end } = rangeOf(vertex, shape.files[vertex.file]?.bytes ?? 0);
    const count = Math.ceil((end - start) / gridBytes(vertex.level - 1));
    // A span is divided only to spread it over several nodes.
    const hasRuns = shape.spanLevel.hasRuns === true && !isSpan(shape, vertex);
    const ranges: RangeVertex[] = [];
    for (let child = 0; child < count; child += ranges.at(-1)?.count ?? 1) {
      const first: RangeVertex = {
        kind: "range",
        file: vertex.file,
        level: vertex.level - 1,
        index: vertex.index * FAN_IN + child,
      };
      ranges.push(hasRuns ? prefixOf(first, runLengthAt(shape, first)) : first);
    }
    return ranges;
  }
  const width = FAN_IN ** (vertex.level - 1);
  const first = vertex.index * FAN_IN;
  const count = Math.max(0, Math.min(FAN_IN, Math.ceil(shape.files.length / width) - first));
  const children = Array.from(
    { length: count },
    (_, child): Vertex =>
      vertex.level === 1
        ? topRange(shape, first + child)
        : { kind: "files", level: vertex.level - 1, index: first + child },
  );
  return children.filter((child) => !isOmitted(shape, child));
}

function isOmitted(shape: TreeShape, vertex: Vertex): boolean {
  const { first, end } = filesOf(shape, vertex);
  for (let file = first; file < end; file += 1) if (shape.files[file]?.isOmitted !== true) return false;
  return first < end;
}

/** Returns the files under a vertex, regardless of zones, as a half-open range of manifest indexes. */
export function filesOf(shape: TreeShape, vertex: Vertex): { readonly first: number; readonly end: number } {
  if (vertex.kind === "range") return { first: vertex.file, end: vertex.file + 1 };
  const width = FAN_IN ** vertex.level;
  return { first: vertex.index * width, end: Math.min((vertex.index + 1) * width, shape.files.length) };
}

/** Returns the number of bytes under a vertex, which is the unit of coverage. */
export function bytesOf(shape: TreeShape, vertex: Vertex): number {
  if (vertex.zone !== undefined) return spansOf(shape, vertex).reduce((sum, span) => sum + bytesOf(shape, span), 0);
  if (vertex.kind === "range") {
    const { start, end } = rangeOf(vertex, shape.files[vertex.file]?.bytes ?? 0);
    return end - start;
  }
  const { first, end } = filesOf(shape, vertex);
  let bytes = 0;
  for (let file = first; file < end; file += 1) bytes += shape.files[file]?.bytes ?? 0;
  return bytes;
}

/**
 * Tests whether a vertex is computed by scanning: it is at or below the span level, a leaf, or a file that must be read
 * whole. A files vertex also needs all its files to be in one group, so that one holder can read all of it. A job without
 * files is one empty span.
 */
export function isSpan(shape: TreeShape, vertex: Vertex): boolean {
  if (vertex.kind === "range") {
    const file = shape.files[vertex.file];
    if (file?.isWhole === true || vertex.level === 0) return true;
    if (file?.growsFrom !== undefined && rangeOf(vertex, file.bytes).end >= file.growsFrom) return false;
    return shape.spanLevel.kind === "files" || vertex.level <= shape.spanLevel.level;
  }
  if (shape.files.length === 0) return true;
  if (shape.spanLevel.kind === "range" || vertex.level > shape.spanLevel.level) return false;
  const { first, end } = filesOf(shape, vertex);
  const group = shape.files[first]?.group;
  return shape.files
    .slice(first, end)
    .every((file) => file.group === group && file.growsFrom === undefined && file.isAlone !== true);
}

/** Tests whether a span can also be computed by merging its children. */
export function isDivisible(shape: TreeShape, span: Vertex): boolean {
  return !(span.kind === "range" && shape.files[span.file]?.isWhole === true) && childrenOf(shape, span).length > 1;
}

/** Returns every span at or below a vertex, in manifest order. */
export function spansOf(shape: TreeShape, vertex: Vertex): readonly Vertex[] {
  if (isSpan(shape, vertex)) return [vertex];
  const spans = gridChildrenOf(shape, vertex).flatMap((child) => spansOf(shape, child));
  return vertex.zone === undefined ? spans : spans.filter((span) => shape.zoneOf?.(span) === vertex.zone);
}

/** Visits the byte ranges of a span: one for a range vertex, and one per file for a files vertex. */
export function eachScanRange(
  shape: TreeShape,
  span: Vertex,
  take: (file: number, start: number, end: number) => void,
): void {
  if (span.kind === "range") {
    const { start, end } = rangeOf(span, shape.files[span.file]?.bytes ?? 0);
    take(span.file, start, end);
    return;
  }
  const { first, end } = filesOf(shape, span);
  for (let file = first; file < end; file += 1) take(file, 0, shape.files[file]?.bytes ?? 0);
}

/** Like {@link eachScanRange}, but returns a list. */
export function scanRangesOf(shape: TreeShape, span: Vertex): readonly (ByteRange & { readonly file: number })[] {
  const ranges: (ByteRange & { readonly file: number })[] = [];
  eachScanRange(shape, span, (file, start, end) => ranges.push({ file, start, end }));
  return ranges;
}

/** Target number of spans per thread, so that a slow or lost span costs only a fraction of the job. */
const SPANS_PER_THREAD = 4;
const MAX_SPAN_BYTES = 256 * 1024 * 1024;
/** At this share of a job's bytes, decoding kept logs costs as much as scanning everything. */
const MIN_KEPT_SHARE = 1 / 4;

/**
 * Returns the highest span level that gives each of the cluster's `threads` several spans of at most 256 MiB. `keptBytes` of the
 * files are in kept logs. If those are a large part, spans have at least 16 MiB, because a single leaf overlaps two frames.
 */
export function chooseSpanLevel(fileBytes: readonly number[], threads: number, keptBytes = 0): SpanLevel {
  const total = fileBytes.reduce((sum, bytes) => sum + bytes, 0);
  const target = Math.min(MAX_SPAN_BYTES, Math.max(LEAF_BYTES, total / (SPANS_PER_THREAD * threads)));
  const mean = fileBytes.length === 0 ? 0 : total / fileBytes.length;
  let filesLevel = 0;
  while (FAN_IN ** (filesLevel + 1) * mean <= target && FAN_IN ** filesLevel < fileBytes.length) filesLevel += 1;
  if (filesLevel > 0) return { kind: "files", level: filesLevel };
  let level = keptBytes > total * MIN_KEPT_SHARE ? 1 : 0;
  while (gridBytes(level + 1) <= target) level += 1;
  return { kind: "range", level };
}

/** A smaller job has so few spans that runs would save little. */
const MIN_RUNS_BYTES = 192 * 1024 * 1024;
/** Enough to keep every thread busy, since the last runs can be divided. */
const MIN_RUNS_PER_THREAD = 1.5;
/** Runs of 16 MiB spans replace spans of 256 MiB up to this size. The manifest then has 16 times as many digests. */
const MAX_REFINED_BYTES = 16 * 1024 ** 3;
/** The end of a file is a span of its own, which would double the spans of smaller files. */
export const MIN_REFINED_FILE_BYTES = 64 * 1024 * 1024;

/** Returns the level with runs that replaces that of {@link chooseSpanLevel}, or undefined if the job should have none. */
export function chooseRunLevel(plain: SpanLevel, fileBytes: readonly number[], threads: number): SpanLevel | undefined {
  const total = fileBytes.reduce((sum, bytes) => sum + bytes, 0);
  const level = Math.min(plain.level, 1);
  if (plain.kind !== "range" || total < MIN_RUNS_BYTES) return undefined;
  if (total < MIN_RUNS_PER_THREAD * threads * RUN_SPANS * gridBytes(level)) return undefined;
  const isRefinable = total <= MAX_REFINED_BYTES && total >= fileBytes.length * MIN_REFINED_FILE_BYTES;
  return level === plain.level || isRefinable ? { kind: "range", level, hasRuns: true } : undefined;
}

/** Returns the span level for a local query. The whole job is one span, which the threads share in chunks. */
export function wholeJobSpan(fileBytes: readonly number[]): SpanLevel {
  const [first] = fileBytes;
  return fileBytes.length === 1 && first !== undefined
    ? { kind: "range", level: topLevelOf(first) }
    : { kind: "files", level: levelOverFiles(fileBytes.length) };
}
