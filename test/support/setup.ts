/** Runs before each test file. */

import { resolve } from "node:path";
import fc from "fast-check";

// Local queries save time summaries, which must not fill the cache of the developer. Root must not write to the checkout.
if (process.env.LOGMR_SUITE !== "root") process.env.XDG_CACHE_HOME = resolve(".cache/user");

// A fixed seed makes property tests reproducible. `LOGMR_SEED=N` tries other inputs.
fc.configureGlobal({ seed: Number(process.env.LOGMR_SEED ?? 1) });
