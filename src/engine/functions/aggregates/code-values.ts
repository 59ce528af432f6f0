/** The aggregate of a job with user code, which SQL cannot call. It lists a key's values for the job's `reduce`. */

import { COUNT } from "./count.js";
import { type ListedAggregate, sideTableKind } from "./listed-aggregate.js";
import { unsignedNumber } from "./numbers.js";

/** Its value is `count, value, count, value…`, separated by tabs. */
export const CODE_VALUES: ListedAggregate = {
  name: "code_values",
  argumentTypes: ["string"],
  tableKind: sideTableKind("counts", COUNT, true),
  isReadOnce: true,
  value(rows) {
    let text = "";
    for (let index = 0; index < rows.count; index += 1) {
      text += `${index === 0 ? "" : "\t"}${unsignedNumber(rows.memory, rows.accumulator(index))}\t${rows.key(index)}`;
    }
    return text;
  },
};
