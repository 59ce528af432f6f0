/** `--countries FILE`, for all commands that ask questions: what `country()` knows. */

import type { Command } from "commander";
import { useCountriesOf } from "../../client/local/own-countries.js";

export const withCountries = (command: Command): Command =>
  command
    .option("--countries <file>", "database for country(), as .mmdb (default: $LOGMR_COUNTRIES, else logmr's own)")
    .hook("preAction", (_program, action) => {
      const { countries } = action.opts<{ countries?: string }>();
      useCountriesOf(countries ?? (process.env.LOGMR_COUNTRIES || undefined));
    });
