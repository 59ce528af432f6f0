/** Lists the addresses in a message that may be a client's, for the doubt that `_client` misses some. */

import { withText } from "../../batches/scratch.js";
import { SPAN_BYTES } from "../../kernels/layout.js";
import { actorWordsOf } from "../steps/actor-step.js";

/** Returns the addresses in the first line of a Latin-1 text that no word or position rules out as a client. */
export function possibleClients(text: string): readonly string[] {
  // An address and the character after it take at least four bytes.
  return withText(text, Math.ceil(text.length / 4) * SPAN_BYTES, ({ call, memory, row }, start, end) => {
    const count = call.listPossibleClients(start, end, actorWordsOf(row), end + 1);
    return Array.from({ length: count }, (_, index) => {
      const span = end + 1 + index * SPAN_BYTES;
      const from = memory.view.getUint32(span, true) - start;
      return text.slice(from, from + memory.view.getUint32(span + 4, true));
    });
  });
}
