/** The shape of a scenario in parity.test.ts, and the logs that several of them use. */

export interface Scenario {
  readonly name: string;
  readonly files: Readonly<Record<string, string | Uint8Array>>;
  /** `@` stands for the directory of `files`. */
  readonly sql: string;
  readonly flags?: readonly string[];
  /** Content of the file passed with `--formats`. */
  readonly formats?: string;
  readonly rows?: readonly object[];
  readonly code?: number;
  /** By default, stderr must be empty. */
  readonly stderr?: RegExp;
  /** Also pipes the only file to a local query. */
  readonly onStdin?: boolean;
}

export const jsonLines = (...records: readonly object[]): string =>
  records.map((record) => `${JSON.stringify(record)}\n`).join("");

export const PADDING = "x".repeat(1000);
/** 150 records that outgrow the 128 KiB sample. */
export const JSON_HEAD = jsonLines({ n: 1, pad: PADDING }).repeat(150);
export const LOGFMT_HEAD = `n=1 pad=${PADDING}\n`.repeat(150);
/** A JSON log whose records appear only after the sample. */
export const late = (...records: readonly object[]): string => JSON_HEAD + jsonLines(...records);

export const inDocker = (text: string): string =>
  jsonLines(...text.split(/(?<=\n)/).map((log) => ({ log, stream: "stdout", time: "2026-03-01T10:00:00.000000000Z" })));
export const inCri = (text: string): string => text.replace(/^(?=.)/gm, "2026-03-01T10:00:00.000000000Z stdout F ");

export const request = (status: number): string =>
  `10.0.0.1 - - [01/Mar/2026:10:00:00 +0000] "GET /a HTTP/1.1" ${status} 5 "-" "curl/8"\n`;
