/** Counts the live full members and all suspects, lazily and once per view. */

import type { View } from "../member.js";
import { fullView } from "../member.js";
import { isPlaced } from "../placement/ring.js";

export class Census {
  #counted: View | undefined;
  #alive = 0;
  #suspects = 0;

  of(view: View): { readonly alive: number; readonly suspects: number } {
    if (this.#counted !== view) {
      this.#counted = view;
      this.#alive = fullView(view).members.filter(isPlaced).length;
      this.#suspects = view.members.filter(({ state }) => state === "suspect").length;
    }
    return { alive: this.#alive, suspects: this.#suspects };
  }
}
