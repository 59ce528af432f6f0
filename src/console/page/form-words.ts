/** Rewords the errors of the server, which name the keys of files and the flags of commands, for a page. */

/** The labels of the fields, by their keys in YAML. */
export type Labels = Readonly<Record<string, string>>;

const FLAGS: readonly (readonly [RegExp, string])[] = [
  [/(?:pass|use|with) --allow-incomplete/gi, 'check "Allow gaps"'],
  [/^(?:--)?since (?=")/, "From "],
  [/^(?:--)?until (?=")/, "To "],
];

/** For example, turns `"every" is "x"` into `“Check every” is "x"`. */
export function inFormWords(message: string, labels: Labels = {}): string {
  const named = message.replace(/(?<!\bis )"([\w-]+)(?:: (\w+))?"/g, (all, key: string, value?: string) =>
    Object.hasOwn(labels, key) ? `“${labels[key]}${value === undefined ? "" : `: ${value}`}”` : all,
  );
  return FLAGS.reduce((text, [flag, words]) => text.replace(flag, words), named);
}

export const RULE_LABELS: Labels = {
  name: "Name",
  sources: "Sources",
  search: "Search",
  sql: "SQL",
  above: "Threshold",
  below: "Threshold",
  window: "In",
  every: "Check every",
  for: "For",
  keep_firing_for: "Keep firing for",
  notify: "Notify",
};

export const DASHBOARD_LABELS: Labels = {
  title: "Title",
  sources: "Sources",
  since: "Time range",
  variables: "Variables",
  markers: "Flag new values of",
  search: "Search",
  by: "Group by",
  sql: "SQL",
  text: "Text",
  chart: "Chart",
  top: "Top",
  unit: "Unit",
  scale: "Scale",
  thresholds: "Thresholds",
  per: "Per",
  width: "Width",
};
