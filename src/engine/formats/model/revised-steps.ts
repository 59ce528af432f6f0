/** Marks the operations, derivations, sources and fields that version 0.3.0 lacks. See canonical/legacy-format.ts. */

type Revised<Step> = Step & { readonly legacy?: readonly Step[] };

/** `legacy` is what version 0.3.0 runs in place of `step`. */
export const revised = <Step extends object>(step: Step, legacy: readonly Step[] = []): Step => ({ ...step, legacy });

export const isRevised = (step: object): boolean => "legacy" in step;

export const legacySteps = <Step extends object>(steps: readonly Revised<Step>[]): readonly Step[] =>
  steps.flatMap((step): readonly Step[] => step.legacy ?? [step]);
