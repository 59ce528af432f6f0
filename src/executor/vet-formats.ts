/** Does with the formats of a restricted node what a planner will, but on a thread that may fail or stall. */

import { FormatError, formatByName, shortName, unifyTypes, withJournalMessages } from "../engine/front/formats.js";
import { DESCRIPTION_LIMITS } from "../job/description-limits.js";
import { fieldsOfFiles } from "../sources/model/format-fields.js";

const MAX_FIELDS = DESCRIPTION_LIMITS.formatFields;

/** Throws a FormatError, or any other error that planning would. */
export function vetFormats(formats: readonly string[]): void {
  for (const format of formats) {
    if (formatByName(format).fields.length > MAX_FIELDS)
      throw new FormatError("bad-text", `a format has more than ${MAX_FIELDS} fields`);
    shortName(format);
  }
  fieldsOfFiles(unifyTypes([...new Set([...formats, ...formats.map(withJournalMessages), "plain"])]));
}
