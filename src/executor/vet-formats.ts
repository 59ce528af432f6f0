/** Does with the formats of a restricted node what a planner will, but on a thread that may fail or stall. */

import { FormatError, formatByName, shortName, unifyTypes, withJournalMessages } from "../engine/front/formats.js";
import { fieldsOfFiles } from "../sources/model/format-fields.js";

/** Planning takes quadratic time in them. Sampling finds at most 1,000 keys. */
const MAX_FIELDS = 2_048;

/** Throws a FormatError, or any other error that planning would. */
export function vetFormats(formats: readonly string[]): void {
  for (const format of formats) {
    if (formatByName(format).fields.length > MAX_FIELDS)
      throw new FormatError("bad-text", `a format has more than ${MAX_FIELDS} fields`);
    shortName(format);
  }
  fieldsOfFiles(unifyTypes([...new Set([...formats, ...formats.map(withJournalMessages), "plain"])]));
}
