/** The previous release reads footers as a stand-in and after a rollback, so a format string that it lacks gets a key of its own. */

import { previousFormatString } from "../../engine/front/formats.js";

/** Versions 0.4, 0.5 and 0.6 each added a key for their own format strings. The newest key that is present counts. */
type NewerFormats = Partial<Readonly<Record<"revisedFormat" | "format05" | "format06", string>>>;

interface Formatted {
  readonly format?: ({ readonly format: string } & NewerFormats) | undefined;
}

/** Returns a stream as a footer stores it. */
export function storeFormat<Stream extends Formatted>(stream: Stream): Stream {
  if (stream.format === undefined) return stream;
  const format06 = stream.format.format;
  const format = previousFormatString(format06);
  return format === format06 ? stream : { ...stream, format: { ...stream.format, format, format06 } };
}

/** The inverse of {@link storeFormat}, also for the footers of every earlier release. */
export function loadFormat<Stream extends Formatted>(stream: Stream): Stream {
  if (stream.format === undefined) return stream;
  const { revisedFormat, format05 = revisedFormat, format06 = format05, ...stored } = stream.format;
  return format06 === undefined ? stream : { ...stream, format: { ...stored, format: format06 } };
}
