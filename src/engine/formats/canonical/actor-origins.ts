/** Names the sources of `_client` and `_user`, for `logmr detect`. */

import { inputsOf, outputsOf } from "../model/field-dependencies.js";
import type { Format } from "../model/format.js";
import { normalizedName, RECORD_TEXT, type Source } from "../model/pick.js";
import { withCanonicalFields } from "./canonical-fields.js";
import { recordOperationOf, SampledKeys } from "./sampled-keys.js";

export type ActorOrigins = Readonly<Record<"_client" | "_user", readonly string[]>>;

const IN_TEXT = "the text of the record";

/** Returns the keys and fields in a file's sample that can supply each column, in order. A list is empty if the log has none. */
export function actorOrigins(base: Format): ActorOrigins {
  const { derivations } = withCanonicalFields(base);
  const operation = recordOperationOf(base);
  const keys = operation === undefined ? [] : [...SampledKeys.of(operation).types.keys()];
  const ofSource = (source: Source, before: number): readonly string[] => {
    if ("field" in source) return ofValue(source.field, before);
    return keys.filter((key) =>
      source.inAnySpelling ? normalizedName(key) === normalizedName(source.key) : key === source.key,
    );
  };
  const ofValue = (name: string, before: number): readonly string[] => {
    if (name === RECORD_TEXT) return [IN_TEXT];
    if (base.fields.some((field) => field.name === name)) return [name];
    const index = derivations.findLastIndex((step, at) => at < before && outputsOf(step).includes(name));
    const step = derivations[index];
    if (step === undefined) return [IN_TEXT];
    // These look for a rare key, such as `_client` itself.
    if (step.kind === "embedded" && step.syntax === "pairs") return [];
    if (step.kind === "pick") return step.sources.flatMap((source) => ofSource(source, index));
    return inputsOf(step).flatMap((input) => ofValue(input, index));
  };
  const originsOf = (name: string): readonly string[] => [...new Set(ofValue(name, derivations.length))];
  return { _client: originsOf("_client"), _user: originsOf("_user") };
}
