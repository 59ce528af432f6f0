/** Compilers for all scalar functions that have kernels, by catalog name. */

import { ADDRESSES } from "./addresses.js";
import { ARITHMETIC } from "./arithmetic.js";
import type { CallCompiler } from "./call-compiler.js";
import { COMPARISONS } from "./comparisons.js";
import { CONVERSIONS } from "./conversions.js";
import { COUNTRIES } from "./countries.js";
import { LOGIC } from "./logic.js";
import { LOOKUPS } from "./lookups.js";
import { MATHEMATICS } from "./mathematics.js";
import { NESTED } from "./nested.js";
import { PATTERNS } from "./patterns.js";
import { SENSITIVE } from "./sensitive.js";
import { SUBSTRINGS } from "./substrings.js";
import { TEXT } from "./text.js";
import { TIME } from "./time.js";
import { URLS } from "./urls.js";

const COMPILERS: ReadonlyMap<string, CallCompiler> = new Map(
  [
    COMPARISONS,
    LOGIC,
    ARITHMETIC,
    MATHEMATICS,
    CONVERSIONS,
    TEXT,
    SUBSTRINGS,
    PATTERNS,
    TIME,
    URLS,
    ADDRESSES,
    COUNTRIES,
    LOOKUPS,
    NESTED,
    SENSITIVE,
  ].flatMap((group) => Object.entries(group)),
);

export const callCompiler = (name: string): CallCompiler | undefined => COMPILERS.get(name);
