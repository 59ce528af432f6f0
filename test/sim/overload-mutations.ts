/** Admission rules under which a cluster collapses. */

import { Lifetime } from "../../src/base/lifetime.js";
import { HOLDER_LIMITS, QUERY_LIMITS } from "../../src/node/small/limits.js";
import { Admission, type Applicant } from "../../src/runtime/admission/admission.js";
import { replaceMethod } from "./mutation.js";
import type { OverloadPlan } from "./overload-plan.js";
import type { SimulatedTime } from "./simulated-time.js";

export interface OverloadMutation {
  /** Returns a function that restores the production code. */
  readonly patch: (time: SimulatedTime) => () => void;
  /** The plans under which the bug shows. */
  readonly plan: Partial<OverloadPlan>;
  /** A violation that the simulator must report. */
  readonly found: RegExp;
}

const SLOT_MS = 2_000;

const withExpiringSlots = (time: SimulatedTime): (() => void) =>
  replaceMethod(
    Admission,
    "enter",
    (enter) =>
      function (this: Admission, applicant, onEntered) {
        const slot = new Lifetime();
        const onAdmitted = (): void => {
          time.schedule(SLOT_MS, slot.end);
          applicant.onAdmitted();
        };
        enter.call(this, { ...applicant, onAdmitted }, (leave) => {
          slot.own(leave);
          onEntered(slot.end);
        });
      },
  );

/** Keeps the slots, but serves work in order of arrival, and refuses none. */
function withEndlessQueue(): () => void {
  const queues = new WeakMap<Admission, { readonly entered: Set<Applicant>; readonly admitted: WeakSet<Applicant> }>();
  return replaceMethod(
    Admission,
    "enter",
    () =>
      function (this: Admission, applicant, onEntered) {
        const queue = queues.get(this) ?? { entered: new Set(), admitted: new WeakSet() };
        queues.set(this, queue);
        const { slots } = Number.isFinite(applicant.burstMs) ? QUERY_LIMITS : HOLDER_LIMITS;
        const admit = (): void => {
          for (const next of [...queue.entered].slice(0, slots)) {
            if (queue.admitted.has(next) || !queue.entered.has(next)) continue;
            queue.admitted.add(next);
            next.onAdmitted();
          }
        };
        queue.entered.add(applicant);
        onEntered(() => void (queue.entered.delete(applicant) && admit()));
        admit();
      },
  );
}

export const OVERLOAD_MUTATIONS: { readonly [name: string]: OverloadMutation } = {
  "a slot expires while its work continues": {
    patch: withExpiringSlots,
    // Work that ends within its slot hides the bug.
    plan: { trouble: "surge", searchMs: 1500, load: 6 },
    found: /goodput/,
  },
  "the queue is first in, first out, and has no limit": {
    patch: withEndlessQueue,
    plan: { trouble: "surge" },
    found: /goodput/,
  },
};
