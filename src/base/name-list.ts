const MAX_NAMED = 5;

/** Formats a list for a message, such as `a, b, c, d, e and 3 more`. */
export function nameList(names: readonly string[]): string {
  const more = names.length - MAX_NAMED;
  return names.slice(0, MAX_NAMED).join(", ") + (more > 0 ? ` and ${more} more` : "");
}
