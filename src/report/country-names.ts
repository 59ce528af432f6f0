/** Placeholder code for addresses without a country. */
export const NO_COUNTRY = "-";

let names: Intl.DisplayNames | undefined;

/** Returns the English name for an ISO 3166 code, or an empty string for an unknown code. */
export function countryName(code: string | null): string {
  if (code === null || code === NO_COUNTRY) return "private or unknown";
  names ??= new Intl.DisplayNames(["en"], { type: "region", fallback: "none" });
  return names.of(code) ?? "";
}
