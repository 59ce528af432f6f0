/** Identifies a file across renames. */

import type { Stats } from "node:fs";

export const identityOf = ({ dev, ino }: Pick<Stats, "dev" | "ino">): string => `${dev} ${ino}`;
