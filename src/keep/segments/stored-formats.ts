/** Reads the format string of a stream in a footer. */

/** Releases 0.4 to 0.9 each had a key for their own format strings. The newest key that is present counts. */
type NewerFormats = Partial<
  Readonly<Record<"revisedFormat" | "format05" | "format06" | "format07" | "format08" | "format09", string>>
>;

interface Formatted {
  readonly format?: ({ readonly format: string } & NewerFormats) | undefined;
}

/** Returns a stream with its newest format string in `format`, whichever release wrote the footer. */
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
