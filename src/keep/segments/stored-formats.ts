/** Older versions read footers as stand-ins and after a rollback, so a format string that one of them lacks gets a key of its own. */

import { legacyFormatString, previousFormatString } from "../../engine/front/formats.js";

interface Formatted {
  /** Version 0.3 reads `format`, and version 0.4 prefers `revisedFormat`. */
  readonly format?:
    | {
        readonly format: string;
        readonly revisedFormat?: string;
        readonly format05?: string;
        readonly format06?: string;
      }
    | undefined;
}

/** Returns a stream as a footer stores it. */
export function storeFormat<Stream extends Formatted>(stream: Stream): Stream {
  if (stream.format === undefined) return stream;
  const format06 = stream.format.format;
  const format05 = previousFormatString(format06);
  const format = legacyFormatString(format05, "0.4");
  const newer = {
    ...(format05 !== format && { format05 }),
    ...(format06 !== format05 && { format06 }),
  };
  return format === format06 ? stream : { ...stream, format: { ...stream.format, format, ...newer } };
}

/** The inverse of {@link storeFormat}. */
export function loadFormat<Stream extends Formatted>(stream: Stream): Stream {
  if (stream.format === undefined) return stream;
  const { revisedFormat, format05 = revisedFormat, format06 = format05, ...stored } = stream.format;
  return format06 === undefined ? stream : { ...stream, format: { ...stored, format: format06 } };
}
