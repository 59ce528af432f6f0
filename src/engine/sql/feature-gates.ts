/** Makes a query compile to the plan of an older release while a node of that release is a member. */

import type { Feature, LackingFeatures } from "../../job/features.js";

export interface FeatureGates {
  /** The features that some node of the job lacks. By default, all are available. */
  readonly lacking?: LackingFeatures | undefined;
  /** Called when the query gets an older meaning, because it needs a feature that is lacking. */
  readonly onFallback?: ((feature: Feature) => void) | undefined;
}

export const hasFeature = ({ lacking }: FeatureGates, feature: Feature): boolean => lacking?.[feature] === undefined;

/** Like {@link hasFeature}, where the result of the query depends on the feature. Reports the fallback if it is lacking. */
export function tryFeature(gates: FeatureGates, feature: Feature): boolean {
  if (hasFeature(gates, feature)) return true;
  gates.onFallback?.(feature);
  return false;
}
