/** Simplifies a failing scenario. The candidates of one attempt share a round, because starting nodes is the main cost. */

import { type Case, type Comparison, type RoundOptions, runRound, stagesUpTo } from "./round.js";
import { isLineFormat, type Storage } from "./scenario.js";
import { KEY_NAMES } from "./unusual-records.js";

type Simplify = (subject: Case) => Case;

const stored =
  (change: (storage: Storage) => Partial<Storage>): Simplify =>
  (subject) => ({ ...subject, storage: { ...subject.storage, ...change(subject.storage) } });

/** Keeps one of every `divisor` records. The first has a value of each type, so it stays. */
const thinned =
  (divisor: number, remainder: number): Simplify =>
  (subject) => ({
    ...subject,
    records: subject.records.filter(({ id }, index) => id === 0 || index % divisor === remainder),
  });

const SIMPLIFICATIONS: Readonly<Record<string, Simplify>> = {
  "one-log": stored(() => ({ logs: 1 })),
  "no-padding": stored(() => ({ paddingBytes: 0 })),
  "one-format": stored(({ format }) => ({ laterFormat: format })),
  "no-rotation": stored(({ format, laterFormat }) => (format === laterFormat ? { rotation: "none" } : {})),
  "no-wrapper": stored(({ clock }) => ({ wrapper: "none", clock: clock === "wrapper" ? "offset" : clock })),
  utc: stored(() => ({ zone: "UTC", clock: "offset" })),
  "usual-keys": stored(({ usual, unusual }) => ({
    usual: { ...usual, keys: KEY_NAMES[0] },
    unusual: { ...unusual, keys: KEY_NAMES[0] },
  })),
  "one-element": stored(({ usual, unusual }) => ({ unusual: { ...unusual, element: usual.element } })),
  "no-xml-wrappers": stored(({ xml }) => ({ xml: { ...xml, wrappers: [] } })),
  json: stored(({ format }) => (isLineFormat(format) ? { format: "json", laterFormat: "json" } : {})),
  "no-growth": (subject) => ({ ...subject, records: subject.records.map((record) => ({ ...record, step: 0 })) }),
  eighth: thinned(8, 0),
  even: thinned(2, 0),
  odd: thinned(2, 1),
};

const PASSES = 2;

/** Applies simplifications by name. Throws for an unknown one. */
export const simplified = (subject: Case, names: readonly string[]): Case =>
  names.reduce((current, name) => {
    const simplify = SIMPLIFICATIONS[name];
    if (simplify === undefined)
      throw new Error(`unknown simplification "${name}"; use ${Object.keys(SIMPLIFICATIONS).join(", ")}`);
    return simplify(current);
  }, subject);

const shapeOf = ({ storage, records }: Case): string => JSON.stringify([storage, records.map(({ step }) => step)]);

export interface Shrunk {
  readonly failure: Comparison;
  readonly simplifications: readonly string[];
}

/** Returns the simplest variant found whose check fails in the same way at the same stage. */
export async function shrink(failure: Comparison, options: RoundOptions): Promise<Shrunk> {
  const original = { ...failure.subject, checks: [failure.check] };
  const stages = stagesUpTo(failure.stage, options.stages);
  const stillFailing = async (candidates: readonly (readonly string[])[]): Promise<readonly Shrunk[]> => {
    const cases = candidates.map((names) => simplified(original, names));
    const { comparisons } = await runRound(cases, { ...options, stages, saveIn: undefined, previous: undefined });
    return comparisons
      .toSorted((left, right) => cases.indexOf(left.subject) - cases.indexOf(right.subject))
      .filter(({ stage, verdict }) => stage === failure.stage && verdict === failure.verdict)
      .map((found) => ({ failure: found, simplifications: candidates[cases.indexOf(found.subject)] ?? [] }));
  };
  let best: Shrunk = { failure, simplifications: [] };
  for (let pass = 0; pass < PASSES; pass += 1) {
    const {
      simplifications: applied,
      failure: { subject },
    } = best;
    const untried = Object.keys(SIMPLIFICATIONS).filter(
      (name) => shapeOf(simplified(subject, [name])) !== shapeOf(subject),
    );
    const singles = untried.length === 0 ? [] : await stillFailing(untried.map((name) => [...applied, name]));
    const names = singles.flatMap(({ simplifications }) => simplifications.slice(-1));
    if (names.length === 0) break;
    best = (await stillFailing(names.map((_, last) => [...applied, ...names.slice(0, last + 1)]))).at(-1) ?? best;
  }
  return best;
}
