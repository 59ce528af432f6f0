/** Merges a template in which a name has several words, as in `Invalid user mary jones from <*>`, with the one for a single word. */

const MAX_NAME_WORDS = 3;
const NAME_LABEL = /^(?:user|username|account|tenant|customer)$/i;
/** Words that belong to the sentence, although they follow a name. */
const SENTENCE_WORD =
  /^(?:not?|never|is|was|are|were|has|had|does|did|can|cannot|will|now|still|already|and|or|with|without|from|for|to|by|on|in|at|as|out|off|up|down)$|...(?:ed|ing|ly)$/i;

/**
 * Returns the template among `templates` that has the variable `any` in place of such a name, or else `template`. `isKeyword`
 * tests for other words that are never a part of a name.
 */
export function withShortName(
  template: string,
  templates: ReadonlySet<string>,
  any: string,
  isKeyword: (word: string) => boolean,
): string {
  const words = template.split(" ");
  const isName = (word: string): boolean =>
    word === any || (/^[\p{L}\p{N}'._-]+$/u.test(word) && !SENTENCE_WORD.test(word) && !isKeyword(word));
  // After a label that starts the message, the words are its predicate.
  for (let start = 2; start < words.length; start += 1) {
    if (!NAME_LABEL.test(words[start - 1] ?? "") || !isName(words[start] ?? "")) continue;
    for (
      let end = start + 2;
      end <= start + MAX_NAME_WORDS && end < words.length && isName(words[end - 1] ?? "");
      end += 1
    ) {
      const shorter = [...words.slice(0, start), any, ...words.slice(end)].join(" ");
      if (templates.has(shorter)) return shorter;
    }
  }
  return template;
}
