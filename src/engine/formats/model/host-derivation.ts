/** Derivations that have no kernel, because few logs need them. Scans compute them in steps/host-derivations.ts. */

import type { TimeLayout } from "../../time/time-layout.js";

export type HostDerivation =
  /** Parses a timestamp. If it has no zone, `other` supplies an offset, an abbreviation or an IANA name. */
  | {
      readonly kind: "time-in-zone";
      readonly from: string;
      readonly other: string;
      /** By default, the forms that any time key may have. */
      readonly layout?: TimeLayout;
      readonly field: string;
    }
  /** Fills in a message template from `other`, which is Serilog's JSON record. NULL if that changes nothing. */
  | { readonly kind: "fill-template"; readonly from: string; readonly other: string; readonly field: string };
