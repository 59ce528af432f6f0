/** The bytes that the JSON readers look for. */

const code = (character: string): number => character.charCodeAt(0);

export const QUOTE = code('"');
export const BACKSLASH = code("\\");
export const OPEN_BRACE = code("{");
export const CLOSE_BRACE = code("}");
export const OPEN_BRACKET = code("[");
export const CLOSE_BRACKET = code("]");
export const COMMA = code(",");
export const NEWLINE = code("\n");
export const SPACE = code(" ");
export const LETTER_N = code("n");
export const COLON = code(":");
