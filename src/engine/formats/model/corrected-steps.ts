/** Marks the operations, derivations and sources that the previous release lacks. canonical/previous-format.ts undoes them. */

type Corrected<Step> = Step & { readonly previous?: readonly Step[] };

/** `previous` is what the previous release runs in place of `step`. */
export const corrected = <Step extends object>(step: Step, previous: readonly Step[] = []): Step => ({
  ...step,
  previous,
});

export const previousSteps = <Step extends object>(steps: readonly Corrected<Step>[]): readonly Step[] =>
  steps.flatMap((step): readonly Step[] => step.previous ?? [step]);
