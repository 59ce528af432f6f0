/** The rules for parts of a source. A frame stays under the rule that matched when it was copied. See docs/keeping.md. */

import { Cache } from "../base/cache.js";
import { CACHES } from "../base/cache-limits.js";
import { shortDuration } from "../base/duration.js";
import { compileGlob, type Glob } from "../base/glob.js";
import { unrotatedPath } from "../base/rotated-names.js";
import type { Log } from "../ports/log.js";
import type { RuleStatus } from "./keeper-status.js";
import { type AllLimits, type Limits, limitsOf, retentionAt } from "./retention.js";
import { SOURCE_RULE, type StoredRule } from "./segments/segment-format.js";
import { latestRules, type SegmentSet } from "./segments/segment-set.js";

/** One `NAME:GLOB=…` of `--keep`. Its age is 0 for `off`. */
export interface GlobRule extends Limits {
  readonly glob: string;
}

interface RuleOptions {
  readonly source: string;
  readonly globs?: readonly GlobRule[];
  readonly log: Log;
}

export class GlobRules {
  /** The limits that are in effect, including those of removed rules that still have frames. Undefined if there are none. */
  stored: readonly StoredRule[] | undefined;
  readonly #options: RuleOptions;
  readonly #set: SegmentSet;
  readonly #configured: readonly (GlobRule & Glob)[];
  /** The index of each path's rule, or -1. */
  readonly #indexes = new Cache<string, number>({
    ...CACHES.keepRules,
    bytesOf: (_, path) => path.length,
  });
  readonly #matched = new Set<string>();
  #hasWarned = false;

  constructor(options: RuleOptions, set: SegmentSet) {
    this.#options = options;
    this.#set = set;
    this.#configured = (options.globs ?? []).map((rule) => ({ ...rule, ...compileGlob(rule.glob) }));
  }

  /** The globs that have no frames, and have not been the first match of any file. Empty until the first commit. */
  get #unmatched(): readonly string[] {
    const globs = this.#hasWarned ? this.#configured.map(({ glob }) => glob) : [];
    return globs.filter((glob) => !this.#matched.has(glob) && !this.#set.usage.get(glob));
  }

  /** Returns the first rule that matches the path of a log, or its name before rotation. */
  ruleOf(path: string): GlobRule | undefined {
    if (this.#configured.length === 0) return undefined;
    const index =
      this.#indexes.get(path) ??
      this.#configured.findIndex(({ matches }) => matches(path) || matches(unrotatedPath(path)));
    this.#indexes.set(path, index);
    const rule = this.#configured[index];
    if (rule !== undefined) this.#matched.add(rule.glob);
    return rule;
  }

  /** Returns the limits under which a log is copied, and how much is stored under them. Without a path, they are those of the source. */
  quotaOf(all: AllLimits, path?: string): GlobRule & { readonly storedBytes: number } {
    const rule = path === undefined ? undefined : this.ruleOf(path);
    const glob = rule?.glob ?? SOURCE_RULE;
    const { ageMs, maxBytes } = rule?.ageMs === 0 ? rule : limitsOf(all, glob);
    return { glob, ageMs, maxBytes, storedBytes: this.#set.usage.get(glob) ?? 0 };
  }

  /** A rule that is `off` and has no frames has an age of 0. */
  statusesOf(all: AllLimits): readonly RuleStatus[] {
    const unmatched = this.#unmatched;
    const stored = this.stored ?? [];
    const off = this.#configured.filter(({ glob, ageMs }) => ageMs === 0 && !stored.some((one) => one.glob === glob));
    return [{ ...all, glob: SOURCE_RULE }, ...stored, ...off].map(({ glob, ageMs, maxBytes }) => ({
      glob,
      ageMs,
      maxBytes: Number.isFinite(maxBytes) ? maxBytes : undefined,
      storedBytes: this.#set.usage.get(glob) ?? 0,
      isUnmatched: unmatched.includes(glob),
    }));
  }

  /** Brings {@link stored} up to the Unix time `nowMs`. As for a source, a shorter age takes effect only after a day. */
  update(nowMs: number): void {
    const before = new Map(latestRules(this.#set.segments));
    for (const rule of this.stored ?? []) before.set(rule.glob, rule);
    const active = this.#configured
      .filter(({ ageMs }) => ageMs > 0)
      .map(({ glob, ageMs, maxBytes }) => ({
        glob,
        ...retentionAt(before.get(glob), ageMs, nowMs),
        maxBytes: Number.isFinite(maxBytes) ? maxBytes : undefined,
      }));
    const removed = [...before.values()]
      .filter(({ glob }) => this.#set.usage.get(glob) && !active.some((rule) => rule.glob === glob))
      .map(({ glob, ageMs, maxBytes }) => ({ glob, ageMs, maxBytes }));
    this.stored = active.length + removed.length === 0 ? undefined : [...active, ...removed];
  }

  /** Logs how the rules differ from those in the segments. */
  announce(): void {
    const { source, log } = this.#options;
    const known = latestRules(this.#set.segments.slice(-1));
    for (const { glob, ageMs, shorter } of this.stored ?? []) {
      const [fields, name, age] = [{ source, glob }, `"${source}:${glob}"`, shortDuration(ageMs)];
      const from = shorter && new Date(shorter.fromMs).toISOString();
      if (from !== undefined)
        log.warn(fields, `The shorter age in --keep takes effect at ${from}; until then, ${name} is kept for ${age}`);
      else if (!this.#configured.some((rule) => rule.glob === glob && rule.ageMs > 0))
        log.info(fields, `No more lines are stored under ${name}; the earlier ones are still kept for ${age}`);
      else if (!known.has(glob))
        log.info(
          fields,
          `The new rule for ${name} applies to lines that are copied from now on; earlier lines keep their limits`,
        );
    }
  }

  /** Warns once about the globs that match nothing. Call it after a commit, which looks up the rule of every file. */
  warnOfUnmatched(): void {
    if (this.#hasWarned) return;
    this.#hasWarned = true;
    const { source, log } = this.#options;
    for (const glob of this.#unmatched) {
      const advice = "A glob must match a whole path, as in shop_*/**, and the first matching glob wins";
      log.warn({ source, glob }, `"${source}:${glob}" in --keep matches no file on this node. ${advice}`);
    }
  }
}
