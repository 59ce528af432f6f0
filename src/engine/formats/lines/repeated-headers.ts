/** Recognizes a stack trace or a multiline message in which a collector, such as syslog, put a header on every line. */

/** A frame is looked for within this many bytes of the start of a line. JSON can have many keys before the message. */
export const FRAME_REACH = 2048;

const FRAMES: readonly string[] = [
  // Java, .NET, JavaScript and Rust.
  String.raw`at (?:async |new )?(?:[\w$<>/]+\.[^\s(]+\(|[^\s(]+ (?:\[as \w+\] )?\(\S+:\d+:\d+\)|\S*[/\\]\S+:\d+:\d+)`,
  // Python, Ruby and Elixir.
  String.raw`File \\?"[^"\n]+", line \d`,
  String.raw`(?:from )?[\w./<][^\s"]*:\d+:in [\`'][^'\n]+'(?!:)`,
  String.raw`\(\w+[ \d.]*\) \S+\.(?:ex|erl):\d+: `,
  // Go, PHP, core dumps and the Linux kernel.
  String.raw`goroutine \d+ \[[a-z]|/\S+\.go:\d+ \+0x`,
  String.raw`#\d+ +(?:0x[\da-f]{6}|/\S+\(\d+\): |\{main\})`,
  String.raw`(?:\? )?[\w.]+\+0x[\da-f]+/0x`,
];

/** A frame after the end of a header, or at the start of a quoted value. Syslog writes a tab as `#011`. */
export const FRAME_AFTER_HEADER = new RegExp(
  String.raw`(?:[\]:|>)\dA-Z-][ \t]|\S  |[:=,] ?")(?:[ \t]|#011|\\t)*(?:${FRAMES.join("|")})`,
);

const BARE_FRAME = new RegExp(String.raw`^\s*(?:${FRAMES.join("|")})`);
/** `_message` can start with words of the header, such as `app[web.1]:` or the name of a logger. */
const HEADER_WORD = String.raw`(?=\S*[\]:|>)\dA-Z-]\s|\w+\.[\w.]+\s)\S+`;
const LEADING_FRAME = new RegExp(String.raw`^\s*(?:${HEADER_WORD}\s+){0,8}(?:#011\s*)*(?:${FRAMES.join("|")})`);

/** The start of the first line of a row, and of its `_message`. */
interface Start {
  readonly header: string;
  readonly message: string;
}

/** Whether the message of a row is a frame, although its line starts with something else. */
export const isFrameWithHeader = ({ header, message }: Start): boolean =>
  !BARE_FRAME.test(header) && LEADING_FRAME.test(message.split("\n", 1)[0] ?? "");

/**
 * The header of a collector, such as `shop[7]: ` or a timestamp, and then an indented text. Rails adds a tag
 * in between, and syslog writes a tab as `#011`.
 */
const INDENT_AFTER_HEADER = /(?:\w\[[\w.]+\]:?|^\S+[T ]\d\d:\d\d:\d\d\S*) (?:\[\S+\] )?(?:\t|#011| {2,})\S/;
const PRECISE_CLOCK = /\d:\d\d:\d\d[.,]\d{3,}/;

/** Whether a line has the same timestamp as the unfinished one before it, or is indented after its header. */
export function continuesUnfinished(unfinished: string, line: string): boolean {
  // Padding would be in both lines.
  if (INDENT_AFTER_HEADER.test(line) && !INDENT_AFTER_HEADER.test(unfinished)) return true;
  const clock = PRECISE_CLOCK.exec(line)?.[0];
  return clock !== undefined && clock === PRECISE_CLOCK.exec(unfinished)?.[0];
}

/** A header with a timestamp in microseconds or finer, and then an indented text. */
const PRECISE_HEADER = /^(.*?:\d\d\.\d{6}.*?\S ) +\S/;

/** Whether a line is indented after the same header as the previous one, as RabbitMQ writes the lines of one message. */
export function isListedAfterHeader(previous: string, line: string): boolean {
  const header = PRECISE_HEADER.exec(line)?.[1];
  return header !== undefined && previous.startsWith(header) && previous[header.length] !== " ";
}

/** The title of a stack trace, the first line of a record of java.util.logging or Erlang, or the empty one of Rails. */
const INTRODUCTION =
  /(?:(?:trace ?back|(?:back|stack|call) ?trace)\b[^:]*:|\d [AP]M \S+\.\S+ \w+|REPORT==== .* ===|FATAL -- :(?: \[\S+\])*)\s*$/i;

/** Whether the end of a line shows that more lines of the same message follow. */
export const introducesLines = (end: string): boolean => INTRODUCTION.test(end);
