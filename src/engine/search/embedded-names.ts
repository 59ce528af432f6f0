/** How a search names a field inside text. */

import { EMBEDDED_PREFIX } from "../formats/model/pick.js";

/** In a search or in pod logs, these names mean something else. */
const RESERVED = /^(?:level|node|zone|namespace|pod|container|workload|label\..*)$/i;

/** Returns the name by which a search tests a field inside text, if no column has that name. */
export const embeddedSearchName = (name: string): string => (RESERVED.test(name) ? EMBEDDED_PREFIX + name : name);
