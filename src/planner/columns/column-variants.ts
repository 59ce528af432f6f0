/**
 * Resolves the columns of a query over logs whose formats differ. A column has one type in a result. Wherever an expression
 * operates on it, each *variant* applies to its own logs: the name and type that those logs have when queried alone.
 */

import { getOrCreate } from "../../base/get-or-create.js";
import { groupsOf } from "../../base/group-by.js";
import {
  contentOfType,
  isOptionalColumn,
  NO_COLUMN,
  NO_COLUMN_IN_CONTAINER,
  type OwnColumn,
  ownColumnOf,
  ownTypeOf,
  scannedColumnOf,
  synonymsOf,
  unitDoubt,
  valueTypeOf,
} from "../../engine/front/formats.js";
import {
  type ColumnVariant,
  call,
  connected,
  convertedValue,
  type FieldName,
  type Misfit,
  parseStatement,
  showsAllColumns,
} from "../../engine/front/sql.js";
import { literalOf } from "../../engine/front/time.js";
import { type Expression, type GuessedType, ownTypeField } from "../../engine/plan.js";
import { withPodColumns } from "../../sources/model/pod-columns.js";
import { type CommonType, commonTypeOf, isAmbiguous, orderOf } from "./common-type.js";
import { allComputedNames, namedColumnsOf, queriesOf } from "./computed-fields.js";
import { misfitLookup, probeRows } from "./probe-results.js";
import { isFileColumn, withContainerColumns } from "./query-containers.js";
import { podColumnsOf } from "./query-pods.js";
import { distinctFormats, type QueryState } from "./query-state.js";

/** The formats in which a name has one meaning. */
interface Meaning {
  readonly ownType: string;
  readonly own: OwnColumn | undefined;
  readonly formats: readonly string[];
}

/** How a scan reads a column. */
export interface ColumnReading {
  readonly common: CommonType;
  /** The type in which to read the logs without values of it in their samples, where the others keep their own types. */
  readonly unsampled: GuessedType;
}

const fieldOf = (name: string, type: GuessedType): Expression => {
  const holds = contentOfType(type);
  return { kind: "field", type: valueTypeOf(type), name, ...(holds && { holds }) };
};

const isOneOf = (name: string, meanings: readonly Meaning[]): Expression =>
  connected(
    "or",
    meanings.map(({ ownType }) => call("eq", "bool", ownTypeField(name), literalOf("string", ownType))),
  );

/** What the values of each type are, once they are text. */
const AS_TEXT: Readonly<Partial<Record<GuessedType, GuessedType>>> = {
  i64: "numbers",
  f64: "decimals",
  timestamp: "times",
  bool: "truths",
};

/** Returns a type for text that may hold anything, and that converts like the values of `type`. */
function lenientType(type: GuessedType): GuessedType {
  return AS_TEXT[type] ?? (contentOfType(type) === undefined || isAmbiguous(type) ? "codes" : type);
}

/** A value in one log may have widened the type for others. Their timestamps and booleans must still compare as such. */
function typeInOperations({ type, sampled }: OwnColumn, isSearch: boolean): GuessedType {
  if (sampled === "none") return isSearch && type === "string" ? "codes" : type;
  const keepsKind = sampled !== undefined && ["timestamp", "times", "bool", "truths"].includes(sampled);
  return keepsKind ? lenientType(sampled) : type;
}

/** Whether text is read as timestamps or booleans. In a log without the column, that is only what other logs suggest. */
const assumesKind = (value: Expression): boolean =>
  value.kind === "field" && (value.holds === "times" || value.holds === "truths");

export const isSearch = ({ request }: QueryState): boolean =>
  parseStatement(request.sql).logs.every(({ readsAll }) => readsAll);

export class VariedColumns {
  readonly #state: QueryState;
  readonly #from: string | null;
  readonly #formats: readonly string[];
  readonly #isSearch: boolean;
  /** In lowercase, with synonyms. */
  readonly #named: ReadonlySet<string>;
  readonly #written: ReadonlySet<string>;
  readonly #readings = new Map<string, ColumnReading | undefined>();
  readonly #convertsAmbiguous: boolean;
  /** The variants of the named columns that have values such as `1,500`. */
  readonly ambiguous: ColumnVariant[] = [];
  /** The variants of the named columns that impose their order on values of another kind. */
  readonly reordering: ColumnVariant[] = [];

  /** With `convertsAmbiguous`, values such as `1,500` are NULL as numbers, instead of making the column unusable as numbers. */
  constructor(state: QueryState, from: string | null, convertsAmbiguous = false) {
    this.#state = state;
    this.#from = from;
    this.#formats = distinctFormats(state, from);
    this.#isSearch = isSearch(state);
    this.#convertsAmbiguous = convertsAmbiguous;
    const names = namedColumnsOf(state.request);
    this.#written = new Set(names);
    const isColumn = (name: string): boolean => this.#formats.some((format) => scannedColumnOf(format, name));
    // A query that names two columns that differ only in case means each exactly.
    const spellings = groupsOf(new Set(names), (name) => name.toLowerCase());
    const loose = spellings.filter((group) => group.length === 1 || group.filter(isColumn).length < 2);
    this.#named = new Set(loose.flatMap(([name]) => [name.toLowerCase(), ...synonymsOf(name)]));
  }

  isNamed(name: string): boolean {
    return this.#named.has(name.toLowerCase()) && !isOptionalColumn(name);
  }

  /** Whether the query has a name in exactly this spelling. */
  isWritten(name: string): boolean {
    return this.#written.has(name);
  }

  /** Takes the union of the formats' fields, and gives those that the query reads their common type and their variants. */
  resolve(fields: readonly FieldName[]): readonly FieldName[] {
    const computed = new Set(allComputedNames(this.#state, this.#from));
    const hasStar = this.#formats.length > 1 && showsAllColumns(this.#state.request.sql);
    return fields.map((field) => {
      const { name, isHidden } = field;
      if (this.isNamed(name) && !computed.has(name)) return this.#withVariants(field);
      const isRead = (hasStar && !isHidden) || name === "_time" || name === "time" || computed.has(name);
      return isRead ? withType(field, this.readingOf(name)?.common) : field;
    });
  }

  /** Returns undefined if a field of a plan has the same meaning in all formats, as their samples show it. */
  readingOf(name: string): ColumnReading | undefined {
    return getOrCreate(this.#readings, name, () => {
      const columnIn = this.isNamed(name) ? ownColumnOf : scannedColumnOf;
      const columns = this.#formats.map((format) => columnIn(format, name));
      const types = new Set(columns.flatMap((own) => own?.type ?? []));
      const hasSynonyms = new Set(columns.map((own) => own?.isSynonym === true)).size > 1;
      const isUneven =
        this.isNamed(name) && (hasSynonyms || columns.some((own) => own?.name !== name || own.sampled !== undefined));
      if (types.size === 0 || (types.size === 1 && !isUneven)) return undefined;
      return this.#readingFor(name, columnIn);
    });
  }

  #readingFor(name: string, columnIn: typeof ownColumnOf): ColumnReading {
    const isDeclared = this.#formats.some((format) => columnIn(format, name)?.origin === "declared");
    const columns = this.#formats.flatMap((format) => {
      const own = columnIn(format, name);
      if (own === undefined) return [];
      const variant = `${name} ${ownTypeOf(format, name)}`;
      const isExcluded = this.#findsNothing("order", variant) || this.#findsNothing("widening", variant);
      const isText = valueTypeOf(own.type) === "string";
      const mayConvert = isDeclared && isText && this.isNamed(name) && !this.#hasUnits(format, own.name);
      return { ...own, isExcluded, mayConvert };
    });
    const selected = columns.filter(({ isExcluded }) => !isExcluded);
    const common = commonTypeOf(name, selected.length > 0 ? selected : columns);
    // Whether `//` truncates depends on the values of these logs, and not on the fractions of others.
    if (this.#divides && common.type === "f64") return { common, unsampled: "numbers" };
    if (!this.#isSearch) return { common, unsampled: common.type };
    // Text needs no second scan if its values are unexpected, as `status=sent` is next to an access log.
    const types = new Set(columns.flatMap(({ type }) => (type === "nothing" ? [] : type)));
    const isText = common.isDeclared || common.type === "i64" || valueTypeOf(common.type) === "string";
    const unsampled = types.size === 0 || !isText ? common.type : types.size > 1 ? "codes" : lenientType(common.type);
    return { common, unsampled };
  }

  /** Whether the records that the query selects are known to have no value of a variant with this problem. */
  #findsNothing(problem: Misfit["problem"], variant: string): boolean {
    if (this.#state.results.size === 0) return false;
    return probeRows(misfitLookup(this.#state, this.#from, problem, variant), "misfit")?.length === 0;
  }

  /** Whether the sample of a file in this format has values such as `9ms` in a column. */
  #hasUnits(format: string, name: string): boolean {
    const { formats, traitsOf } = this.#state;
    const doubts = [unitDoubt(name, "duration"), unitDoubt(name, "size")];
    const hasDoubt = (file: number): boolean => traitsOf(file).doubts?.some((one) => doubts.includes(one)) === true;
    return formats.some((other, file) => other === format && hasDoubt(file));
  }

  #withVariants(field: FieldName): FieldName {
    const { name } = field;
    const meanings = groupsOf(this.#formats, (format) => ownTypeOf(format, name)).map(
      (formats): Meaning => ({ ownType: ownTypeOf(formats[0], name), own: ownColumnOf(formats[0], name), formats }),
    );
    meanings.sort((left, right) => (left.ownType < right.ownType ? -1 : 1));
    const isLackedBy = this.#lackingOf(field, meanings);
    const present = meanings.flatMap(({ own }) => own ?? []);
    const isCombined = field.definition !== undefined && present.every(({ type }) => valueTypeOf(type) === "string");
    const isPlain = meanings.length === 1 && present[0]?.sampled === undefined && !this.#divides;
    if (present.length === 0 || isCombined || isPlain) return { ...field, ...(isLackedBy && { isLackedBy }) };
    const reading = this.#readingFor(name, ownColumnOf);
    const variants = this.#variantsOf(name, meanings, reading);
    const { type } = reading.common;
    const isLenient = this.#convertsAmbiguous && isAmbiguous(type);
    const typed = withType(field, isLenient ? { type: type === "commas" ? "numbers" : "times" } : reading.common);
    const definition = perLogDefinition(typed, variants);
    return { ...typed, variants, ...(definition && { definition }), ...(isLackedBy && { isLackedBy }) };
  }

  get #divides(): boolean {
    return queriesOf(this.#state.request).some((sql) => /(?<!:)\/\//.test(sql));
  }

  /** Returns the condition for the logs whose samples lack a column, or undefined if there are none. */
  #lackingOf({ name, definition }: FieldName, meanings: readonly Meaning[]): Expression | undefined {
    const ofPods = definition !== undefined && this.#containerColumn(name) !== undefined;
    // Pods have the column `pod`, but Docker's containers do not.
    const isOfFiles = (formats: readonly string[]): boolean =>
      this.#containerColumn(name) !== undefined &&
      (name.startsWith("_") || formats.every((format) => isFileColumn(format, name.toLowerCase())));
    const lacking = meanings.filter(({ own, ownType, formats }) =>
      own === undefined ? ownType === NO_COLUMN || !isOfFiles(formats) : own.sampled === "none",
    );
    if (lacking.length === 0) return undefined;
    const condition = lacking.length === meanings.length ? literalOf("bool", true) : isOneOf(name, lacking);
    // The filter can then still rule out pods by their paths.
    return ofPods ? connected("and", [condition, call("is_null", "bool", definition)]) : condition;
  }

  /** Returns what a name means for pods and containers without a key of that name. */
  #containerColumn(name: string): Expression | undefined {
    const state = this.#state;
    const ofPods = withPodColumns([], this.#formats, podColumnsOf(state));
    const placeholder = { name: name.toLowerCase(), type: "string" } as const;
    const columns = withContainerColumns([placeholder, ...ofPods], [], state);
    return columns.findLast((column) => column.name === name || column.name === placeholder.name)?.definition;
  }

  #variantsOf(name: string, meanings: readonly Meaning[], reading: ColumnReading): readonly ColumnVariant[] {
    const { common, unsampled } = reading;
    const hasContainers = meanings.some(({ ownType }) => ownType === NO_COLUMN_IN_CONTAINER);
    const ofContainers = hasContainers ? this.#containerColumn(name) : undefined;
    const valueIn = ({ own, ownType }: Meaning): Expression => {
      if (ownType === NO_COLUMN_IN_CONTAINER && ofContainers !== undefined) return ofContainers;
      if (own === undefined || own.type === "nothing")
        return fieldOf(
          name,
          valueTypeOf(unsampled) === "string" && unsampled !== "nothing" ? lenientType(unsampled) : unsampled,
        );
      return fieldOf(own.name, typeInOperations(own, this.#isSearch));
    };
    const isEmpty = ({ own }: Meaning): boolean => own === undefined || own.type === "nothing";
    const keyOf = (meaning: Meaning): string =>
      JSON.stringify([
        valueIn(meaning),
        meaning.own?.isSynonym === true,
        isEmpty(meaning) ? !meaning.own : this.#traitsOf(meaning.own),
      ]);
    const groups = groupsOf(
      meanings.toSorted((left, right) => Number(isEmpty(left)) - Number(isEmpty(right))),
      keyOf,
    );
    const filled = groups.filter(([meaning]) => !isEmpty(meaning));
    const idOf = (group: readonly Meaning[] = []): string => `${name} ${group.map(({ ownType }) => ownType).join()}`;
    const order = orderOf(common.holds ?? common.type);
    const selected = filled.filter((group) => !this.#findsNothing("order", idOf(group)));
    const orders = selected.flatMap(([{ own }]) => (own ? orderOf(own.type) : []));
    const isReordered = orders.some((other) => other !== order);
    return groups.map((group) => {
      const [meaning] = group;
      const [value, own] = [valueIn(meaning), isEmpty(meaning) ? undefined : meaning.own];
      const text = convertedValue(value, "string");
      const only = filled.length === 1 ? filled[0]?.[0] : undefined;
      const isAlike = own === undefined && value !== ofContainers && only?.own?.name === name && !this.#divides;
      const variant: ColumnVariant = {
        id: idOf(group),
        column: name,
        from: this.#from,
        formats: group.flatMap(({ formats }) => formats),
        condition: groups.length === 1 ? literalOf("bool", true) : isOneOf(name, group),
        value,
        asText: text.kind === "call" || text.kind === "field" ? { ...text, holds: "codes" } : text,
        lacksColumn: meaning.own === undefined && value !== ofContainers,
        isSynonym: meaning.own?.isSynonym === true,
        ...this.#traitsOf(own),
        ...(own === undefined && assumesKind(value) && { widened: fieldOf(name, "codes") }),
        isWhole: this.#findsNothing("fraction", idOf(group)) || this.#findsNothing("widening", idOf(group)),
        ...(isAlike &&
          valueIn(only).type === value.type && {
            follows: idOf(filled[0]),
          }),
      };
      if (variant.isAmbiguous && (variant.isShared || groups.length > 1)) this.ambiguous.push(variant);
      const isCause = own !== undefined && (orderOf(own.type) === order || !orders.includes(order));
      if (isCause && isReordered) this.reordering.push(variant);
      return variant;
    });
  }

  #traitsOf(own: OwnColumn | undefined): Pick<ColumnVariant, "isShared" | "isAmbiguous" | "wasWhole" | "widened"> {
    const sampled = own?.sampled ?? own?.type ?? "none";
    const mayHaveFractions = own === undefined || ["f64", "numbers", "decimals", "codes"].includes(own.type);
    return {
      isShared: own?.sampled !== undefined,
      isAmbiguous: own !== undefined && isAmbiguous(typeInOperations(own, false)),
      wasWhole: this.#divides && mayHaveFractions && (sampled === "i64" || sampled === "numbers" || sampled === "none"),
      ...(own !== undefined && typeInOperations(own, false) !== own.type && { widened: fieldOf(own.name, own.type) }),
    };
  }
}

function withType(field: FieldName, common: Pick<CommonType, "type" | "holds"> | undefined): FieldName {
  if (common === undefined) return field;
  const { holds: _, hasFractions: _hasFractions, definition, ...rest } = field;
  const [type, holds] = [valueTypeOf(common.type), common.holds ?? contentOfType(common.type)];
  return { ...rest, type, ...(holds && { holds }), ...(definition?.type === type && { definition }) };
}

/** Returns the definition of a column that some logs spell differently, or have as a column of their pod. */
function perLogDefinition(field: FieldName, variants: readonly ColumnVariant[]): Expression | undefined {
  const { name, holds } = field;
  const others = variants.filter(({ value }) => value.kind !== "field" || value.name !== name);
  if (others.length === 0) return undefined;
  const type = others.every(({ value }) => value.kind === "field") ? field.type : "string";
  const operands = others.flatMap(({ condition, value }): readonly Expression[] => [
    condition,
    value.kind === "field" ? { kind: "field", type, name: value.name } : value,
  ]);
  return { ...call("case", type, ...operands, { kind: "field", type, name }), ...(holds && { holds }) };
}
