/** Manual entries for the functions that the binder rewrites to others. */

import type { FunctionManual } from "./scalar-function.js";

export const CONDITIONALS: readonly FunctionManual[] = [
  {
    form: "if(condition, a, b)",
    description: "a if the condition is true, otherwise b. For more branches, use `CASE WHEN … THEN … ELSE … END`.",
    example: "if(404 >= 400, 'failed', 'fine')",
    value: "failed",
    synonyms: ["iff"],
  },
  { form: "nullif(a, b)", description: "NULL if a equals b, otherwise a.", example: "nullif('-', '-')", value: "NULL" },
  {
    form: "typeof(x)",
    description: "The name of a value's type, as used in `CAST`.",
    example: "typeof(1.5)",
    value: "DOUBLE",
  },
];

export const CURRENT_TIME_FUNCTIONS: readonly FunctionManual[] = [
  {
    form: "time AT TIME ZONE 'zone'",
    description:
      "Converts a timestamp to local time in a zone, or a local time back to a timestamp. The zone can also be an offset, such as `+02:00`.",
    example: "TIMESTAMP '2025-03-29 23:30:00' AT TIME ZONE 'Europe/Berlin'",
    value: "2025-03-30T00:30:00",
    synonyms: ["timezone('zone', time)"],
  },
  {
    form: "now()",
    description: "The time at which the query started.",
    example: "now() > TIMESTAMP '2024-03-04 08:58:30'",
    value: "true",
    synonyms: ["current_timestamp"],
  },
  {
    form: "current_date",
    description: "The date on which the query started.",
    example: "current_date > DATE '2024-03-04'",
    value: "true",
    synonyms: ["today()"],
  },
  {
    form: "date(time)",
    description: "The date of a timestamp, the same as `CAST(time AS DATE)`.",
    example: "date(TIMESTAMP '2024-03-04 08:58:30')",
    value: "2024-03-04",
  },
  {
    form: "date_bin(width, time, origin)",
    description: "Like `time_bucket`, with fixed-length buckets that start at origin.",
    example: "date_bin('1 hour', TIMESTAMP '2024-03-04 08:58:30', TIMESTAMP '2024-01-01 00:30:00')",
    value: "2024-03-04T08:30:00Z",
  },
  {
    form: "year(time)",
    description:
      "The year. The other date parts work the same way: `quarter month week day hour minute second dayofweek dayofyear isodow isoyear yearweek`.",
    example: "year(TIMESTAMP '2024-03-04 08:58:30')",
    value: "2024",
  },
];

export const LIST_FORMS: readonly FunctionManual[] = [
  {
    form: "list_value(a, …)",
    description: "A list of constants, also written `[a, …]`.",
    example: "list_value(7)",
    value: "[7]",
  },
  { form: "list_extract(list, n)", description: "The same as `list[n]`.", example: "[7, 8][-1]", value: "8" },
  {
    form: "struct_extract(object, key)",
    description: "The same as `object.key`.",
    example: `struct_extract('{"id":7}', 'id')`,
    value: "7",
  },
  { form: "array_length(list)", description: "The number of elements.", example: "array_length([7, 8])", value: "2" },
  {
    form: "list_contains(list, x)",
    description: "Whether an element equals x. Also written `x IN list`.",
    example: "list_contains([7, 8], 8)",
    value: "true",
    synonyms: ["array_contains", "list_has"],
  },
  {
    form: "any_element(column, condition)",
    description: "Whether the condition holds with an element in place of the column, as in a search.",
    example: "(SELECT any_element(x, x > 7) FROM unnest('[[7,8]]') x)",
    value: "true",
  },
  {
    form: "unnest(list)",
    description: "A [row for each element](../sql.md#nested-values).",
    example: "unnest([7])",
    value: "7",
  },
];
