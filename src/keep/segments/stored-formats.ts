/** The previous release reads footers as a stand-in and after a rollback, so a format string that it lacks gets a key of its own. */

import { previousFormatString } from "../../engine/front/formats.js";

/** Each version since 0.4 has added a key for its own format strings. The newest key that is present counts. */
type NewerFormats = Partial<
  Readonly<Record<"revisedFormat" | "format05" | "format06" | "format07" | "format08", string>>
>;

interface Formatted {
  readonly format?: ({ readonly format: string } & NewerFormats) | undefined;
}

/** Returns a stream as a footer stores it. */
export function storeFormat<Stream extends Formatted>(stream: Stream): Stream {
  if (stream.format === undefined) return stream;
  const format08 = stream.format.format;
  const format = previousFormatString(format08);
  return format === format08 ? stream : { ...stream, format: { ...stream.format, format, format08 } };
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
    ...stored
  } = stream.format;
  return format08 === undefined ? stream : { ...stream, format: { ...stored, format: format08 } };
}
