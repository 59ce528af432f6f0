/**
 * What a name means in one format, whatever the other logs of a query have. A format keeps the types of its own sample. Where
 * those of a query differ, the plan says how a scan reads each (`RecordKey.varies`), and `planner/columns/column-variants.ts` decides that.
 */

import { getOrCreate } from "../../../base/get-or-create.js";
import type { Finding } from "../../../job/findings.js";
import type { GuessedType, RecordKey } from "../../plan.js";
import { withCanonicalFields } from "../canonical/canonical-fields.js";
import { embeddedKeysOf } from "../definitions/embedded-keys.js";
import { formatByName } from "../definitions/formats.js";
import { columnName, recordSpecOf } from "../definitions/record-formats.js";
import type { FieldSpec, Format } from "../model/format.js";
import { contentOfType, GUESSED_TYPES, TOKEN_CLASS, valueTypeOf } from "../model/guessed-types.js";
import { EMBEDDED_PREFIX } from "../model/pick.js";
import type { RecordColumn } from "../model/record-spec.js";
import { parseSpec } from "../model/spec-syntax.js";
import { synonymsOf } from "../model/synonyms.js";

export interface OwnColumn extends Pick<RecordColumn, "type" | "sampled"> {
  /** As the format spells it. */
  readonly name: string;
  /** A scan can read an `inferred` column as another type. A `derived` one is hidden, or belongs to the wrapper of a structured log. */
  readonly origin: "declared" | "derived" | "inferred";
  /** Set if the format has the column only under another name, as `level` stands for `severity`. */
  readonly isSynonym?: boolean;
}

interface OwnColumns {
  readonly byName: ReadonlyMap<string, OwnColumn>;
  readonly byLowerCase: ReadonlyMap<string, OwnColumn>;
}

const known = new WeakMap<Format, OwnColumns>();

function columnsOf(text: string): OwnColumns {
  return getOrCreate(known, formatByName(text), (format) => {
    const spec = recordSpecOf(text);
    const inferred = new Map<string, Omit<RecordColumn, "path">>([
      ...embeddedKeysOf(text).map(({ name, type }) => [name, { type, sampled: "none" }] as const),
      ...(spec?.columns ?? []).toReversed().map((column) => [columnName(column), column] as const),
    ]);
    const columns = withCanonicalFields(format).fields.flatMap((field): OwnColumn | [] => {
      const { name, type, isHidden } = field;
      const listed = inferred.get(name);
      if (type === "interval") return [];
      if (listed !== undefined && valueTypeOf(listed.type) === type)
        return { name, origin: "inferred", type: listed.type, ...(listed.sampled && { sampled: listed.sampled }) };
      return {
        name,
        origin: spec !== undefined || isHidden ? "derived" : "declared",
        type: typeHolding(field) ?? type,
      };
    });
    // Reversed, because a Map keeps the last of equal keys.
    columns.reverse();
    return {
      byName: new Map(columns.map((column) => [column.name, column])),
      byLowerCase: new Map(columns.map((column) => [column.name.toLowerCase(), column])),
    };
  });
}

const TYPES = [...GUESSED_TYPES] as readonly GuessedType[];

const typeHolding = ({ holds }: FieldSpec): GuessedType | undefined =>
  holds && TYPES.find((type) => contentOfType(type) === holds);

/** Returns the column that a scan of this format reads for a field of a plan: the one of that name, or a synonym. */
export function scannedColumnOf(format: string, name: string): OwnColumn | undefined {
  const { byName, byLowerCase } = columnsOf(format);
  const exact = byName.get(name);
  const synonyms = exact === undefined ? synonymsOf(name) : [];
  if (synonyms.length === 0) return exact;
  const found = [name.toLowerCase(), ...synonyms].map((other) => byLowerCase.get(other)).find(Boolean);
  return found && { ...found, name, isSynonym: found.name.toLowerCase() !== name.toLowerCase() };
}

/** Returns the column that a query of this format alone means by a name, which may differ in case. */
export const ownColumnOf = (format: string, name: string): OwnColumn | undefined =>
  scannedColumnOf(format, name) ?? columnsOf(format).byLowerCase.get(name.toLowerCase());

export const NO_COLUMN = "none";
/** The logs of pods and containers have columns that are not part of their format. */
export const NO_COLUMN_IN_CONTAINER = "none in a container";

/** Returns the value of `ownTypeField(name)` in a format. Formats with the same value give the name the same meaning. */
export function ownTypeOf(format: string, name: string): string {
  const own = ownColumnOf(format, name);
  if (own === undefined) {
    const { prefixes } = parseSpec(format);
    const isContainer = prefixes.some((one) => one.kind === "wrapper" && ["cri", "docker"].includes(one.name));
    return isContainer ? NO_COLUMN_IN_CONTAINER : NO_COLUMN;
  }
  const sampled = own.sampled ? `, sampled as ${own.sampled}` : "";
  const spelling = own.isSynonym ? " in a synonym" : own.name === name ? "" : ` in ${own.name}`;
  return own.type + sampled + spelling;
}

/** Whether a scan reads a column in the type of the plan's key instead of its own. */
export const isRetyped = ({ origin, type }: OwnColumn, { varies }: RecordKey): boolean =>
  varies !== undefined && origin === "inferred" && (!varies.keepsOwnTypes || type === "nothing");

/** In `Finding.tokenClass`, the bits from here on say which logs have the value, by their own type of the column. */
const OWNER_UNIT = 2 ** 16;
const ALL_CLASSES = Object.values<number>(TOKEN_CLASS).reduce((sum, bit) => sum | bit);
const ABSENT = 1;
const MAX_OWNERS = 64;

/** Returns a number from 1 to 63. */
export const ownerOf = (own: OwnColumn | undefined): number =>
  own === undefined ? ABSENT : 2 + 2 * TYPES.indexOf(own.type) + Number(own.sampled === "none");

/** Marks a finding in a file of this format if its key asks for that, so that it widens no log whose type is different. */
export function withOwner(finding: Finding, format: string, keys: readonly RecordKey[]): Finding {
  const { field, tokenClass } = finding;
  const key = keys.find(({ name, varies }) => varies?.marksFindings && [name, EMBEDDED_PREFIX + name].includes(field));
  if (key === undefined || tokenClass === 0 || tokenClass > ALL_CLASSES) return finding;
  const owner = ownerOf(scannedColumnOf(format, key.name));
  return { ...finding, field: key.name, tokenClass: tokenClass + OWNER_UNIT * owner };
}

/** Undoes {@link withOwner}. `owner` is 0 for a finding without a mark. Returns undefined if the finding is not about a type. */
export function splitOwner({ tokenClass }: Finding): { readonly owner: number; readonly classes: number } | undefined {
  const [owner, classes] = [Math.floor(tokenClass / OWNER_UNIT), tokenClass & ALL_CLASSES];
  return owner < MAX_OWNERS && classes !== 0 ? { owner, classes } : undefined;
}
