/** The keys that the sample of a JSON, logfmt or CSV file contains. */

import { getOrCreate } from "../../../base/get-or-create.js";
import { groupBy } from "../../../base/group-by.js";
import type { GuessedType } from "../../plan.js";
import { recordFieldsOf } from "../model/field-dependencies.js";
import type { Format, RecordOperation } from "../model/format.js";
import { type KeySource, normalizedName, type Roles } from "../model/pick.js";
import { listOf } from "./profiles.js";

/** Returns the operation that parses a format's own records, as opposed to those of a wrapper such as Docker's. */
export function recordOperationOf({ required }: Format): RecordOperation | undefined {
  const last = required.at(-1);
  return last?.kind === "json" || last?.kind === "logfmt" || last?.kind === "csv" ? last : undefined;
}

/** Whether `key='two words'` is one value, even if the sample has none. In an audit record, such quotes enclose more pairs. */
export function readsSingleQuotes({ required: [first] }: Format): boolean {
  return first?.kind === "logfmt" && !SampledKeys.of(first).isAudit;
}

/** The CSV exports of CloudWatch have the level only in the message. */
function csvRoles(types: ReadonlyMap<string, GuessedType>): Roles {
  const [, message] = /^@?timestamp,(@?message)(?:,@?log(?:Stream|StreamName)?)*$/.exec([...types.keys()].join()) ?? [];
  return message === undefined ? {} : { levelWithin: message };
}

const knownKeys = new WeakMap<RecordOperation, SampledKeys>();

export class SampledKeys {
  /** In order of appearance. */
  readonly types: ReadonlyMap<string, GuessedType>;
  readonly roles: Roles;
  readonly #byNormalizedName: ReadonlyMap<string, readonly string[]>;
  /** A CSV header lists all keys. */
  readonly #isComplete: boolean;

  /** Returns the same object for each call with an operation. */
  static of(operation: RecordOperation): SampledKeys {
    return getOrCreate(knownKeys, operation, () => new SampledKeys(operation));
  }

  private constructor(operation: RecordOperation) {
    this.#isComplete = operation.kind === "csv";
    this.types = new Map(
      recordFieldsOf(operation).map((field) => [
        "path" in field && Array.isArray(field.path) ? field.path.join(".") : field.field,
        field.guessed ?? (field.conversion.type === "string" ? "nothing" : field.conversion.type),
      ]),
    );
    this.roles = { ...(operation.kind === "csv" && csvRoles(this.types)), ...operation.roles };
    this.#byNormalizedName = groupBy(this.types.keys(), normalizedName);
  }

  /** The keys of a date and of a time of day, if the log writes them separately. */
  get dateAndTime(): readonly [string, string] | undefined {
    const find = (name: string, type: GuessedType): string | undefined =>
      this.#byNormalizedName.get(name)?.find((key) => this.types.get(key) === type);
    const [date, time] = [find("date", "times"), find("time", "string")];
    return date === undefined || time === undefined ? undefined : [date, time];
  }

  /** In a Linux audit record, `msg` holds the timestamp, and a second `msg` may hold more pairs. */
  get isAudit(): boolean {
    return this.hasAll(["type", "msg"]) && this.hasAny(["auid", "syscall", "scontext", "proctitle"]);
  }

  /** In an OTLP record, the keys of a body that is a map replace the name of its type, such as `stringValue`. */
  get hasMapBodies(): boolean {
    const isInMap = (key: string): boolean => /^body\.(?!\w+Value(?:\.|$))/.test(key);
    return this.hasAny(["timeUnixNano", "observedTimeUnixNano"]) && [...this.types.keys()].some(isInMap);
  }

  get isCloudfront(): boolean {
    return this.roles.profile === "cloudfront";
  }

  hasAll(keys: readonly string[]): boolean {
    return keys.every((key) => this.types.has(key));
  }

  hasAny(keys: readonly string[]): boolean {
    return keys.some((key) => this.types.has(key));
  }

  /** Returns the keys of a space-separated list, each followed by its other spellings in the sample. */
  withSpellings(keys: string | undefined): readonly string[] {
    const spellingsOf = (key: string): readonly string[] => this.#byNormalizedName.get(normalizedName(key)) ?? [];
    return [...new Set(listOf(keys).flatMap((key) => [key, ...spellingsOf(key)]))];
  }

  /** Like {@link withSpellings}, as sources that also find the spellings which the sample lacks. */
  sourcesFor(keys: string | undefined): readonly KeySource[] {
    const spellings = this.withSpellings(keys);
    if (this.#isComplete) return spellings.map((key) => ({ key }));
    const seen = new Set<string>();
    return spellings.flatMap((key, index): readonly KeySource[] => {
      const name = normalizedName(key);
      if (seen.has(name) || name === normalizedName(spellings[index + 1] ?? "")) return [{ key }];
      seen.add(name);
      return [{ key }, { key, inAnySpelling: true }];
    });
  }
}
