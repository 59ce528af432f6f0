/** Shortens the values of a facet. A label that is still too long is shown without its middle. */

export const FITTING_CHARACTERS = 15;
export const TAIL_CHARACTERS = 7;
const HEAD_CHARACTERS = FITTING_CHARACTERS - TAIL_CHARACTERS;
const MIN_DROPPED_CHARACTERS = 6;

const shownPart = (label: string): string =>
  label.length > FITTING_CHARACTERS ? `${label.slice(0, HEAD_CHARACTERS)}…${label.slice(-TAIL_CHARACTERS)}` : label;

/** Returns the label without a beginning that it shares with most others, so that `/a/cart/items` keeps its `cart`. */
function withoutCommonStart(value: string, values: readonly string[]): string {
  const others = values.filter((other) => other !== value);
  const common = separatorsIn(value).findLast((at) => {
    const sharing = others.filter((other) => other.startsWith(value.slice(0, at + 1))).length;
    return at >= MIN_DROPPED_CHARACTERS && sharing > 0 && 2 * sharing >= others.length;
  });
  return common === undefined ? value : `…${value.slice(common)}`;
}

/** Drops as little of a label's beginning as makes it look different from the others. */
function distinguished(label: string, labels: readonly string[]): string {
  const alike = labels.filter((other) => other !== label && shownPart(other) === shownPart(label));
  if (alike.length === 0) return label;
  const from = (text: string, at: number): string => `…${text.slice(at)}`;
  const cut = separatorsIn(label).find((at) =>
    alike.every((other) => shownPart(from(other, at)) !== shownPart(from(label, at))),
  );
  return cut === undefined ? label : from(label, cut);
}

const separatorsIn = (value: string): readonly number[] => [...value.matchAll(/[/.:_-]/g)].map(({ index }) => index);

const areDistinct = (labels: readonly string[]): boolean => new Set(labels).size === labels.length;

/** Returns labels that keep what tells long values apart, as in `…/search`, unless two labels would then be equal. */
export function shortLabels(values: readonly string[]): readonly string[] {
  if (values.every((value) => value.length <= FITTING_CHARACTERS)) return values;
  const shortened = values.map((value) => withoutCommonStart(value, values));
  const labels = areDistinct(shortened) ? shortened : values;
  const distinct = labels.map((label) => distinguished(label, labels));
  return areDistinct(distinct) ? distinct : labels;
}
