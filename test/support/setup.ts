/** Runs before each test file. */

import fc from "fast-check";
import { hideExtraCertificates } from "./certificates.js";

// A fixed seed makes property tests reproducible. `LOGMR_SEED=N` tries other inputs.
fc.configureGlobal({ seed: Number(process.env.LOGMR_SEED ?? 1) });
hideExtraCertificates();
