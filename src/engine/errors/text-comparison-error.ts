import { QueryError } from "./query-error.js";

/** A query compares a column of numbers or booleans with text. If a sample chose the type, the rest of the log may widen it. */
export class TextComparisonError extends QueryError {
  /** The name of the column. */
  readonly field: string;

  constructor(field: string, ...parts: ConstructorParameters<typeof QueryError>) {
    super(...parts);
    this.field = field;
  }
}
