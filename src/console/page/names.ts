/** Derives the name of a dashboard, view or rule from its title. */

const MAX_CHARACTERS = 56;

/** For example, `shop-api` for `Shop API`. Titles in other scripts get a checksum, as in `dashboard-1x9fk2`, to differ. */
export function nameFor(title: string, fallback: string): string {
  const plain = title.normalize("NFKD").toLowerCase().replace(/\p{M}/gu, "");
  const slug = plain
    .replace(/[^a-z0-9]+/g, "-")
    .slice(0, MAX_CHARACTERS)
    .replace(/^-|-$/g, "");
  if (!/(?![a-z0-9])[\p{L}\p{N}\p{So}]/u.test(plain)) return slug || fallback;
  const checksum = [...title].reduce((sum, character) => (sum * 31 + (character.codePointAt(0) ?? 0)) % 36 ** 6, 0);
  return `${slug || fallback}-${checksum.toString(36)}`;
}
