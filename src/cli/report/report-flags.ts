/** What `logmr report` was asked for. */

import type { KeptGroups } from "../../client/local/kept-groups.js";
import type { AskedPanel } from "../options/panels-file.js";
import type { TimeFlags } from "../options/time-options.js";
import type { ReportForm } from "../output/report-forms.js";

export interface ReportFlags extends TimeFlags {
  readonly node?: string;
  readonly countries?: string;
  readonly allowIncomplete: boolean;
  readonly output?: ReportForm;
  readonly o?: string;
  readonly top: number;
  readonly where?: string;
  readonly anonymize: boolean;
  readonly live: boolean;
  readonly check: boolean;
  readonly panels?: string;
  /** What `panels` has. */
  readonly askedPanels?: readonly AskedPanel[];
  /** What `live` keeps from one report to the next. */
  readonly kept?: KeptGroups;
  readonly format?: string;
  readonly threads?: number;
  readonly memory?: number;
  readonly quiet: boolean;
  readonly strict: boolean;
}
