/**
 * Known fatal bugs, each of which disables one rule. The suite fails if the simulator no longer finds them. Bugs in
 * individual cores are in separate files.
 */

import { ENGINE_MUTATIONS } from "./engine-mutations.js";
import { LINK_MUTATIONS } from "./link-mutations.js";
import { MEMBERSHIP_MUTATIONS } from "./membership-mutations.js";
import type { NamedMutation } from "./mutation.js";
import { RECORD_MUTATIONS } from "./record-mutations.js";
import { SCENARIOS } from "./scenarios.js";
import { SEARCH_MUTATIONS } from "./search-mutations.js";

export const MUTATIONS: { readonly [name: string]: NamedMutation } = {
  ...RECORD_MUTATIONS,
  ...MEMBERSHIP_MUTATIONS,
  ...ENGINE_MUTATIONS,
  ...SEARCH_MUTATIONS,
  ...LINK_MUTATIONS,
  ...SCENARIOS,
};
