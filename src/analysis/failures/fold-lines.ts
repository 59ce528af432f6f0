/** Folds the rows of one failure into an event: a stack trace with a header on each line, or an error and its details. */

import { groupsOf } from "../../base/group-by.js";
import { isFrameWithHeader } from "../../engine/front/formats.js";
import type { LogFile } from "../series/dimensions.js";

export interface Line extends LogFile {
  readonly timeMs: number;
  /** In bytes. */
  readonly offset: number;
  readonly message: string;
}

export const MAX_MESSAGE_LENGTH = 500;
/** A labeled row that adds to the previous one, such as `STATEMENT:  SELECT 1`. */
export const DETAIL = /^(?:DETAIL|HINT|CONTEXT|STATEMENT|QUERY|LOCATION): /;
const TAGS = /^\s*(?:\[[^\]]*\]\s*)*/;
export const TITLE = /^Traceback \(most/;
const FILLER = /^(?:[\s^~]*$|Caused by: |Suppressed: |\.\.\. \d+ |During handling of |The above exception )/;
/** The type of an exception, and its message. */
const THROWN = /^(?:Caused by: )?((?:[\w$]+\.)*[A-Z][\w$]*[a-z][\w$]*)(?:: .*)?$/;
/** The lines of one event are written within this time, given that timestamps may be whole seconds. */
const MAX_PAUSE_MS = 1000;

const bare = (message = ""): string => message.replace(TAGS, "").trimEnd();

export const isFrame = (message: string): boolean => isFrameWithHeader({ header: "", message: bare(message) });

/** Returns the events, each with its first line first. `lines` may be of several files, and in any order. */
export function foldLines<Row extends Line>(lines: readonly Row[]): readonly (readonly [Row, ...Row[]])[] {
  return groupsOf(lines, ({ node, path }) => `${node} ${path}`).flatMap((own) =>
    foldFile(own.toSorted((left, right) => left.offset - right.offset)),
  );
}

function foldFile<Row extends Line>(lines: readonly Row[]): readonly (readonly [Row, ...Row[]])[] {
  const events: [Row, ...Row[]][] = [];
  const frames = lines.map(({ message }) => isFrame(message));
  const isPrecise = lines.some(({ timeMs }) => timeMs % 1000 !== 0);
  // Python prints a line of source after each frame, and the exception last.
  let [hasFrames, awaitsException] = [false, false];
  for (const [index, line] of lines.entries()) {
    const [event, previous, text] = [events.at(-1), lines[index - 1], bare(line.message)];
    const pauseMs = Math.abs(line.timeMs - (previous?.timeMs ?? Number.NEGATIVE_INFINITY));
    const isThrown = THROWN.test(text);
    const isSameWrite = pauseMs === 0 && isPrecise && line.message !== event?.[0].message;
    const continues =
      frames[index] ||
      FILLER.test(text) ||
      DETAIL.test(text) ||
      (TITLE.test(text) && (!hasFrames || FILLER.test(bare(previous?.message)))) ||
      (awaitsException && (isThrown || frames[index - 1])) ||
      (hasFrames ? isSameWrite : isThrown && frames[index + 1]);
    if (event !== undefined && continues && pauseMs <= MAX_PAUSE_MS) event.push(line);
    else {
      events.push([line]);
      [hasFrames, awaitsException] = [false, false];
    }
    hasFrames ||= frames[index] === true;
    awaitsException = text.startsWith('File "') || (awaitsException && !isThrown);
  }
  return events;
}
