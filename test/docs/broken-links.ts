/** Finds broken links in Markdown pages, in the repository or in an installed package. Paths are relative to `root`. */

import { existsSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";

const LINK = /(?:\]\(|\bsrc(?:set)?=")(?!https?:)([^)#"\s]*)(?:#([^)"\s]*))?[)"]/g;

const proseOf = (path: string): string => readFileSync(path, "utf8").replace(/^ *```.*?^ *```/gms, "");

/** The anchors that GitHub generates for headings. */
const anchorsOf = (path: string): readonly string[] =>
  [...proseOf(path).matchAll(/^#+ (.+)$/gm)].map(([, title = ""]) =>
    title
      .toLowerCase()
      .replace(/[^\p{L}\p{N} _-]/gu, "")
      .replaceAll(" ", "-"),
  );

/** Returns why a reference in `file` is broken. Empty if the target and its heading exist. */
export function referenceProblems(root: string, file: string, target: string, anchor: string | undefined): string[] {
  const path = join(root, target);
  if (!existsSync(path)) return [`${file}: there is no ${target}`];
  return anchor === undefined || anchorsOf(path).includes(anchor) ? [] : [`${file}: ${target} has no #${anchor}`];
}

/** Returns one message for each link or image whose file or heading does not exist. */
export const brokenLinks = (root: string, pages: readonly string[]): string[] =>
  pages.flatMap((page) =>
    [...proseOf(join(root, page)).matchAll(LINK)].flatMap(([, path = "", anchor]) =>
      referenceProblems(root, page, path === "" ? page : join(dirname(page), path), anchor),
    ),
  );
