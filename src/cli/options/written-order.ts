/** Command lines as people write them: files before the question. */

const QUESTION = /^(?:\s|\(|--.*\n)*(?:SELECT|WITH)\b/i;

/** Whether an argument is a query, not a file. */
export const isQuestion = (argument: string): boolean => QUESTION.test(argument);

/** The question first, and the files behind it, in whichever order they were written. */
export function questionFirst(sql: string, files: readonly string[]): readonly [sql: string, files: readonly string[]] {
  const at = isQuestion(sql) ? -1 : files.findIndex(isQuestion);
  const question = files[at];
  return question === undefined ? [sql, files] : [question, [sql, ...files.toSpliced(at, 1)]];
}
