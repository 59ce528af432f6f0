/** Version 0.3.0 reads footers as a stand-in and after a rollback, so a format string that it lacks gets a key of its own. */

import { legacyFormatString } from "../../engine/front/formats.js";

interface Formatted {
  readonly format?: { readonly format: string; readonly revisedFormat?: string } | undefined;
}

/** Returns a stream as a footer stores it. */
export function storeFormat<Stream extends Formatted>(stream: Stream): Stream {
  if (stream.format === undefined) return stream;
  const revisedFormat = stream.format.format;
  const format = legacyFormatString(revisedFormat);
  return format === revisedFormat ? stream : { ...stream, format: { ...stream.format, format, revisedFormat } };
}

/** The inverse of {@link storeFormat}. */
export function loadFormat<Stream extends Formatted>(stream: Stream): Stream {
  if (stream.format === undefined) return stream;
  const { revisedFormat, ...stored } = stream.format;
  return revisedFormat === undefined ? stream : { ...stream, format: { ...stored, format: revisedFormat } };
}
