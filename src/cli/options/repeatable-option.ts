import { Option } from "commander";

/** An option whose parser combines all its values. Any other option gets a note if it is repeated. */
export class RepeatableOption<Value> extends Option {
  constructor(flags: string, description: string, combine: (text: string, earlier: Value | undefined) => Value) {
    super(flags, description);
    this.argParser<Value | undefined>(combine);
  }
}

/** Returns an option whose values are collected in order. */
export const listOption = (flags: string, description: string): Option =>
  new RepeatableOption<readonly string[]>(flags, description, (value, earlier = []) => [...earlier, value]);
