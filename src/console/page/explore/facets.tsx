/** The most frequent values of each field, with their lines and errors. A click edits the search. */

import type { JSX } from "preact";
import { useState } from "preact/hooks";
import { type FieldFilter, fieldFilterOf } from "../../../engine/front/search.js";
import type { Facet, FacetValue } from "../../explore/model.js";
import { LinkButton } from "../controls.js";
import { counted, numberOf, visible } from "../format.js";
import { Mark } from "./parts.js";
import { FITTING_CHARACTERS, shortLabels, TAIL_CHARACTERS } from "./short-labels.js";
import type { SearchResult } from "./use-search.js";
import { currentSearch, toggleValue } from "./view.js";

const SHOWN_VALUES = 5;
const RARE_SHARE = 0.1;
/** A field with this many values is an identifier, if even the most frequent one has only a few lines. */
const MIN_IDENTIFIERS = 50;
const MAX_IDENTIFIER_LINES = 3;
/** An error count is red at this many times the error rate of the facet's other values, unless it is tiny. */
const HOT_FACTOR = 2;
const MIN_HOT_ERRORS = 5;

/** Returns a function that drops the source and the directories that all of the files share. */
export function fileNamer(files: readonly string[]): (file: string) => string {
  const [first = ""] = files;
  const prefixes = [...first.matchAll(/[/:]/g)].map(({ index }) => first.slice(0, index + 1));
  const prefix = prefixes.findLast((candidate) => files.every((file) => file.startsWith(candidate))) ?? "";
  return (file) => visible(file.startsWith(prefix) ? file.slice(prefix.length) : file);
}

/** A label that is still too long loses its middle. */
function Label({ text }: { readonly text: string }): JSX.Element {
  const characters = [...text];
  const at = characters.length > FITTING_CHARACTERS ? -TAIL_CHARACTERS : characters.length;
  return (
    <span class="label">
      <span class="clip">{characters.slice(0, at).join("")}</span>
      {characters.slice(at).join("")}
    </span>
  );
}

function FacetView({
  facet,
  filters,
  paths,
}: {
  readonly facet: Facet;
  /** All local files, including those without a match. */
  readonly paths: readonly string[];
  readonly filters: readonly FieldFilter[];
}): JSX.Element {
  const { column, distinct, values } = facet;
  const [showsAll, setShowsAll] = useState(false);
  const name = visible(column.replace(/^_(?=(?:node|file|level|exception|namespace|workload|pod|container)$)/, ""));
  const labelOf = column === "_file" ? fileNamer([...paths, ...values.map(({ value }) => value)]) : visible;
  const labels = shortLabels(values.map(({ value }) => labelOf(value)));
  const filterOf = ({ term }: FacetValue): FieldFilter | undefined => filters.find(({ terms }) => terms.includes(term));
  const sum = (key: "lines" | "errors"): number => values.reduce((total, value) => total + value[key], 0);
  const [allLines, allErrors] = [sum("lines"), sum("errors")];
  const isHot = ({ lines, errors }: FacetValue): boolean =>
    errors >= MIN_HOT_ERRORS &&
    lines < allLines &&
    errors / lines >= (HOT_FACTOR * (allErrors - errors)) / (allLines - lines);
  const shown = values.filter((value, index) => showsAll || index < SHOWN_VALUES || isHot(value) || filterOf(value));
  const rows = shown.map((one) => {
    const { value, term, lines, errors } = one;
    const [isExcluded, label] = [filterOf(one)?.isExcluded, labelOf(value) || "(empty)"];
    return (
      <li key={value} class={isExcluded === true ? "is-excluded" : ""}>
        <i class="share" style={{ width: `${(100 * lines) / (values[0]?.lines ?? 1)}%` }} />
        <button
          type="button"
          class="value inline"
          title={visible(term)}
          aria-pressed={isExcluded === false}
          onClick={() => toggleValue(term, isExcluded === true)}
        >
          {column === "_level" && <Mark tone={value} />}
          <Label text={labels[values.indexOf(one)] || label} />
          {column !== "_level" && errors > 0 && (
            <span class={isHot(one) ? "errors bad" : "errors"}>
              {numberOf(errors)}
              <span class="sr"> errors in</span>
            </span>
          )}
          <span class="lines">{numberOf(lines)}</span>
        </button>
        <button
          type="button"
          class="exclude"
          aria-label={`Exclude ${name} ${label}`}
          aria-pressed={isExcluded === true}
          onClick={() => toggleValue(term, true)}
        >
          −
        </button>
      </li>
    );
  });
  return (
    <details class="facet" open data-column={column}>
      <summary class="inline">
        <b class="clip">{name}</b> <span class="muted">{numberOf(distinct)}</span>
      </summary>
      <ul>{rows}</ul>
      {shown.length < values.length && (
        <LinkButton onClick={() => setShowsAll(true)}>{values.length - shown.length} more</LinkButton>
      )}
      {showsAll && distinct > values.length && <p class="aside">{counted(distinct - values.length, "other value")}</p>}
    </details>
  );
}

/** False for an identifier that nearly no two lines share, and for a field that repeats an earlier one. */
function tellsLinesApart({ distinct, values }: Facet, earlier: readonly Facet[]): boolean {
  if (distinct >= MIN_IDENTIFIERS && (values[0]?.lines ?? 0) <= MAX_IDENTIFIER_LINES) return false;
  const isSame = (other: Facet): boolean =>
    other.distinct === distinct &&
    values.every(({ value, lines }, at) => other.values[at]?.value === value && other.values[at].lines === lines);
  return !earlier.some(isSame);
}

export function Facets({ result }: { readonly result: SearchResult }): JSX.Element {
  const filters = currentSearch().terms.flatMap(({ node }) => fieldFilterOf(node) ?? []);
  const { facets: all = [], lines = 0 } = result.counts?.counts ?? {};
  // One value narrows nothing, unless few lines have it. It stays if the search names it, so that a click can undo that.
  const isUseful = ({ column, distinct, values: [first] }: Facet): boolean =>
    first !== undefined &&
    (distinct > 1 ||
      column.startsWith("_") ||
      first.lines < lines * RARE_SHARE ||
      filters.some(({ name }) => name === column));
  const isNamed = ({ column }: Facet): boolean => column.startsWith("_") || filters.some(({ name }) => name === column);
  const paths = result.start?.paths ?? [];
  // If only some of the files have matches, their names say the most.
  const isFirst = ({ column, distinct }: Facet): boolean => column === "_file" && 2 * distinct <= paths.length;
  const facets = all
    .filter((facet, index) => isUseful(facet) && (isNamed(facet) || tellsLinesApart(facet, all.slice(0, index))))
    .sort((left, right) => Number(isFirst(right)) - Number(isFirst(left)));
  return (
    <section class={`card facets${result.isCounted ? "" : " is-stale"}`} id="facets" aria-label="Fields">
      <p class="facets-head caption" aria-hidden="true">
        <span class="grow">Fields</span>
        <span>errors</span>
        <span class="lines">lines</span>
      </p>
      {facets.map((facet) => (
        <FacetView key={facet.column} facet={facet} filters={filters} paths={paths} />
      ))}
    </section>
  );
}
