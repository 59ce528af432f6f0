/** The parameters with which a tool selects logs. */

import { SELECTION as CONSOLE_SELECTION, text, texts } from "../service/parameters.js";

export const SELECTION = {
  ...CONSOLE_SELECTION,
  inputs: texts("Read only these files, directories, globs or sources. The default is all that `sources` lists."),
};

export const SEARCH_TEXT = text(
  'A search: words that must all occur, "a phrase", /regex/, -excluded, a OR b, level:error, status:>=500, url:/api/*.',
);
