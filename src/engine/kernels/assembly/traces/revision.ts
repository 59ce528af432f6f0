/** Selects the rules of the previous release. The next release deletes this file. */

export let isRevised = true;

export function useRevisedRules(value: bool): void {
  isRevised = value;
}
