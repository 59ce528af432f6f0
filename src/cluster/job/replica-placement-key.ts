/** The part of a view that determines where replicas belong and which confirmations are still valid. */

import { getOrCreate } from "../../base/get-or-create.js";
import { blockageOf, fullView, generationOf, type View } from "../member.js";
import { isPlaced, weightOf } from "../placement/ring.js";

/** The key for a record that was loaded at startup. No view has it. */
export const EARLIER_PLACEMENT = "earlier";

const keys = new WeakMap<View, string>();

/**
 * Returns a key that is equal for views with the same ring members, generations and states. It ignores `demoted`, which
 * changes often and does not affect replicas.
 */
export const replicaPlacementKey = (view: View): string =>
  getOrCreate(keys, view, () =>
    fullView(view)
      .members.filter((member) => isPlaced(member) && member.ephemeral !== true && !blockageOf(view, member.id))
      .map((member) => `${member.id} ${weightOf(member)} ${member.state} ${generationOf(member.incarnation)}`)
      .join("\n"),
  );
