/** Parsers for option values. They throw commander's error, which is printed after the option's name. */

import { InvalidArgumentError } from "commander";
import { durationMs } from "../../base/duration.js";

export function wholeNumber(min: number, max: number): (text: string) => number {
  return (text) => {
    const value = Number(text);
    if (/^\d{1,15}$/.test(text) && value >= min && value <= max) return value;
    throw new InvalidArgumentError(`Expected an integer from ${min} to ${max}.`);
  };
}

/** Parses a value such as `30s` or `10m` into milliseconds. */
export function parseDuration(text: string): number {
  const ms = durationMs(text);
  if (ms === undefined) throw new InvalidArgumentError("Expected a duration such as 30s or 10m.");
  return ms;
}

/** Each command has one of these names for its readable output. */
const READABLE = ["text", "table", "terminal"];

/** Like {@link oneOf}, for `--output`. All names for the readable output mean the same. */
export function outputOf<Choice extends string>(
  choices: readonly Choice[],
  aliases: Readonly<Record<string, Choice>> = {},
): (text: string) => Choice {
  const readable = choices.find((choice) => READABLE.includes(choice));
  const parse = oneOf(choices, aliases);
  return (text) => (readable !== undefined && READABLE.includes(text) ? readable : parse(text));
}

/** Accepts one of `choices`, or an alias for one. */
export function oneOf<Choice extends string>(
  choices: readonly Choice[],
  aliases: Readonly<Record<string, Choice>> = {},
): (text: string) => Choice {
  return (text) => {
    const choice = choices.find((known) => known === text || known === aliases[text]);
    if (choice !== undefined) return choice;
    throw new InvalidArgumentError(`Expected one of ${choices.join(", ")}.`);
  };
}
