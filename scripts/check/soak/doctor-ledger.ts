/** Checks that `logmr doctor` reports each injected fault, and no problem that has no cause. */

import type { Problem, ProblemCode } from "../../../src/client/doctor/diagnosis.js";
import { CHAOS_USER } from "../chaos/credentials.js";
import type { Outage, Period } from "./ledger.js";
import { type Finding, isNoise, type Line, NOISE } from "./model.js";

/** A problem must appear within this time of its cause, and disappear within this time of its end. */
const DELAY_MS = 30_000;
const ABSENCE: readonly ProblemCode[] = [
  "node-down",
  "node-cut-off",
  "node-unresponsive",
  "node-restarting",
  "node-not-joined",
  "port-blocked",
];
/** These are true without any fault if the machine is overloaded, which the ledger cannot rule out. */
const SLOWNESS: readonly ProblemCode[] = [
  "node-unresponsive",
  "node-busy",
  "queries-refused",
  "keeper-stalled",
  "keeping-behind",
  "rule-behind",
  "rule-unknown",
];

export interface Checkup extends Period {
  readonly problems: readonly Pick<Problem, "code" | "node" | "source" | "text">[];
}

export class DoctorLedger {
  readonly checkups: Checkup[] = [];
  /** The periods in which a node or the bucket certainly did not respond. They are within the outages. */
  readonly faults: Outage[] = [];
  /** The periods in which `source` could not reach a port of `target`. */
  readonly blocks: (Outage & { readonly source: string })[] = [];
  /** By node: the incompressible bytes of its noise, and when they exceeded the quota. */
  readonly #noise = new Map<string, { bytes: number; exceededMs?: number }>();
  readonly #nodes: readonly string[];
  #firstNoiseMs = Number.POSITIVE_INFINITY;

  /** `nodes` are the names of the full nodes. */
  constructor(nodes: readonly string[]) {
    this.#nodes = nodes;
  }

  written(line: Line): void {
    if (!isNoise(line)) return;
    const noise = this.#noise.get(line.node) ?? { bytes: 0 };
    noise.bytes += NOISE.randomBytesPerLine;
    if (noise.bytes > NOISE.quotaBytes) noise.exceededMs ??= line.timeMs;
    this.#noise.set(line.node, noise);
    this.#firstNoiseMs = Math.min(this.#firstNoiseMs, line.timeMs);
  }

  /** A surge is a cause for slowness, but not for a node's absence. */
  judge(outages: readonly Outage[], surges: readonly Period[] = []): readonly Finding[] {
    return this.checkups.flatMap((checkup) => {
      const isRecent = ({ fromMs, toMs }: Period): boolean =>
        fromMs <= checkup.toMs && checkup.fromMs <= toMs + DELAY_MS;
      const disturbed = new Set([
        ...outages.filter(isRecent).map(({ target }) => target),
        ...this.blocks.filter(isRecent).flatMap(({ source, target }) => [source, target]),
        ...(surges.some(isRecent) ? ["surge"] : []),
      ]);
      const about = { atMs: checkup.fromMs, evidence: checkup };
      const unfounded = checkup.problems.filter((problem) => !this.#hasCause(problem, checkup, disturbed));
      return [
        ...this.#unreported(checkup, disturbed).map(
          (cause): Finding => ({ ...about, kind: "wrong diagnosis", text: `doctor does not report ${cause}` }),
        ),
        ...[...new Map(unfounded.map(({ code, text }) => [code, text]))].map(
          ([code, text]): Finding => ({
            ...about,
            kind: SLOWNESS.includes(code) ? "overload" : "wrong diagnosis",
            text,
          }),
        ),
      ];
    });
  }

  #unreported({ problems, fromMs, toMs }: Checkup, disturbed: ReadonlySet<string>): readonly string[] {
    const lacks = (name: string, ...codes: readonly ProblemCode[]): boolean =>
      !problems.some(({ node, code }) => node === name && codes.includes(code));
    const isDown = (name: string, forMs: number): boolean =>
      this.faults.some((fault) => fault.target === name && fault.fromMs + forMs <= fromMs && toMs <= fault.toMs);
    return this.#nodes.flatMap((node) => {
      if (isDown(node, 0)) return lacks(node, ...ABSENCE) ? `that ${node} is down` : [];
      // These problems explain why a node has not reported its keepers.
      if (disturbed.has(node) || !lacks(node, ...ABSENCE, "keeper-stalled", "node-busy")) return [];
      const mustEvict = (this.#noise.get(node)?.exceededMs ?? fromMs) + DELAY_MS <= fromMs;
      return [
        ...(isDown("bucket", DELAY_MS) && lacks(node, "upload-failing") ? [`that ${node} cannot upload`] : []),
        ...(mustEvict && lacks(node, "evicted") ? [`that ${node} evicts the noise`] : []),
      ];
    });
  }

  #hasCause({ code, node, text }: Checkup["problems"][number], { fromMs }: Period, disturbed: ReadonlySet<string>) {
    if (ABSENCE.includes(code)) return disturbed.has(node ?? "");
    if (SLOWNESS.includes(code)) return disturbed.size > 0;
    const causes: Partial<Record<ProblemCode, boolean>> = {
      "upload-failing": disturbed.has("bucket"),
      evicted: this.#noise.has(node ?? "") && text.includes(NOISE.input),
      "glob-unmatched": fromMs < this.#firstNoiseMs + DELAY_MS,
      // The certificate with which the soak reads metrics is valid for a day.
      "certificate-expiring": text.includes(CHAOS_USER),
      // The soak does not control how full the machine's disk is.
      "disk-low": true,
    };
    return causes[code] === true;
  }
}
