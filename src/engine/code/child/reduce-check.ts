/** Tries `reduce` on the first values of a scan in different orders, to catch one that is not associative and commutative. */

import { inspect, isDeepStrictEqual } from "node:util";
import { isTypedArray } from "node:util/types";
import { getOrCreate } from "../../../base/get-or-create.js";
import { orElse } from "../../../base/or-else.js";
import { encodeValue, ValueCopier } from "../value-codec.js";
import { InvalidJob, type LoadedJob } from "./loaded-job.js";

/** Sampling ends when the samples have about this size. */
const SAMPLE_BYTES = 1024 * 1024;
/** What each emitted value counts toward that size, even if it is not kept. */
const EMIT_BYTES = 256;
const VALUES_PER_KEY = 4;
const MAX_KEYS = 16;
/** Loose enough for the rounding errors of 32-bit floats. */
const RELATIVE_TOLERANCE = 1e-6;
const ABSOLUTE_TOLERANCE = 1e-9;
const MAX_SHOWN_CHARACTERS = 200;

/** A sample's index, or a call of `reduce`. */
type Term = number | readonly [Term, Term];

/** Only values of the same key are ever reduced together. */
interface KeySamples {
  readonly key: unknown;
  /** Distinct values. */
  readonly values: unknown[];
  isRepeated: boolean;
}

export class ReduceCheck {
  readonly #job: LoadedJob;
  readonly #copier = new ValueCopier();
  readonly #samples = new Map<string, KeySamples>();

  constructor(job: LoadedJob) {
    this.#job = job;
  }

  get wantsSamples(): boolean {
    return this.#copier.bytes < SAMPLE_BYTES && this.#job.checksReduce;
  }

  sample(key: unknown, value: unknown): void {
    const samples = getOrCreate(this.#samples, encodeValue(key), () => ({ key, values: [], isRepeated: false }));
    const { values } = samples;
    this.#copier.bytes += EMIT_BYTES;
    samples.isRepeated = values.length > 0;
    if (values.length < VALUES_PER_KEY && !values.some((known) => isDeepStrictEqual(known, value))) {
      values.push(this.#copier.copy(value));
    }
  }

  /** Tests and discards the samples. Throws an {@link InvalidJob} with a counterexample. */
  run(): void {
    const repeated = [...this.#samples.values()].filter(({ isRepeated }) => isRepeated);
    const chosen = repeated.sort((left, right) => right.values.length - left.values.length).slice(0, MAX_KEYS);
    this.#samples.clear();
    const laws = chosen.flatMap((samples) =>
      samples.values.flatMap((_, a) => {
        const [b, c] = [(a + 1) % samples.values.length, (a + 2) % samples.values.length];
        return [
          () => this.#compare("commutative", samples, [a, b], [b, a]),
          () => this.#compare("associative", samples, [[a, b], c], [a, [b, c]]),
        ];
      }),
    );
    const tryNext = (): boolean => {
      laws.shift()?.();
      return laws.length > 0;
    };
    this.#job.repeat(tryNext, () => "while trying reduce on sample values in different orders");
  }

  #compare(law: string, { key, values }: KeySamples, ...terms: readonly [Term, Term]): void {
    const copier = new ValueCopier();
    const evaluate = (term: Term): unknown =>
      typeof term === "number" ? copier.copy(values[term]) : this.#job.reduce(evaluate(term[0]), evaluate(term[1]));
    const [left, right] = terms.map(evaluate);
    if (isClose(left, right)) return;
    const results = this.#finalized([left, right], key);
    if (results === undefined || isClose(results[0], results[1])) return;
    const textOf = (term: Term): string =>
      typeof term === "number" ? show(values[term]) : `reduce(${term.map(textOf).join(", ")})`;
    const lines = [
      `reduce is not ${law}, so the result would depend on how the input is divided. For the key ${show(key)}:`,
      ...terms.map((term, index) => `  ${textOf(term)} gives ${show(results[index])}`),
      "Reduce values that merge in any order, such as { sum, count }, and divide or sort in finalize.",
      "To run the job as it is, add checkReduce: false to it.",
    ];
    throw new InvalidJob(lines.join("\n"));
  }

  /** Returns undefined if `finalize` throws, as it may if it expects all of a key's values. */
  #finalized(values: readonly unknown[], key: unknown): readonly unknown[] | undefined {
    return orElse(() => values.map((value) => this.#job.finalize(value, key)), undefined);
  }
}

function show(value: unknown): string {
  const text = inspect(value, { breakLength: Number.POSITIVE_INFINITY, compact: true, maxArrayLength: 10 });
  return text.length > MAX_SHOWN_CHARACTERS ? `${text.slice(0, MAX_SHOWN_CHARACTERS)}...` : text;
}

/** Deep equality with a tolerance for fractions. The order of entries in an object, Map or Set does not matter. */
function isClose(left: unknown, right: unknown): boolean {
  if (isDeepStrictEqual(left, right)) return true;
  if (typeof left === "number" && typeof right === "number") {
    if (Number.isSafeInteger(left) && Number.isSafeInteger(right)) return left === right;
    const scale = Math.min(Math.abs(left), Math.abs(right));
    return Math.abs(left - right) <= ABSOLUTE_TOLERANCE + RELATIVE_TOLERANCE * scale;
  }
  const [first, second] = [entriesOf(left), entriesOf(right)];
  if (first === undefined || first.size !== second?.size) return false;
  return [...first].every(([key, value]) => second.has(key) && isClose(value, second.get(key)));
}

function entriesOf(value: unknown): ReadonlyMap<unknown, unknown> | undefined {
  if (value instanceof Map) return value;
  if (typeof value !== "object" || value === null || value instanceof Set || value instanceof Date) return undefined;
  return new Map<unknown, unknown>(isTypedArray(value) ? value.entries() : Object.entries(value));
}
