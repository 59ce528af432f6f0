/** The previous release reads footers as a stand-in and after a rollback, so a format string that it lacks gets a key of its own. */

import { previousFormatString } from "../../engine/front/formats.js";

/** Each version since 0.4 has added a key for its own format strings. The newest key that is present counts. */
type NewerFormats = Partial<
  Readonly<Record<"revisedFormat" | "format05" | "format06" | "format07" | "format08" | "format09", string>>
>;

interface Formatted {
  readonly format?: ({ readonly format: string } & NewerFormats) | undefined;
}

/** Returns a stream as a footer stores it. */
export function storeFormat<Stream extends Formatted>(stream: Stream): Stream {
  if (stream.format === undefined) return stream;
  const format09 = stream.format.format;
  const format = previousFormatString(format09);
  return format === format09 ? stream : { ...stream, format: { ...stream.format, format, format09 } };
}

/** The inverse of {@link storeFormat}, also for the footers of every earlier release. */
export function loadFormat<Stream extends Formatted>(stream: Stream): Stream {
  if (stream.format === undefined) return stream;
  const {
    revisedFormat,
    format05 = revisedFormat,
    format06 = format05,
    format07 = format06,
    format08 = format07,
    format09 = format08,
    ...stored
  } = stream.format;
  return format09 === undefined ? stream : { ...stream, format: { ...stored, format: format09 } };
}
