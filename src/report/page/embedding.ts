/** What a report exchanges with the console, if that shows it in a frame. */

import type { ReportMessage } from "../../base/report-message.js";

export const isEmbedded = (): boolean => document.documentElement.hasAttribute("data-embedded");

const send = (message: ReportMessage): void => parent.postMessage(message, "*");

/** Stores the filters, such as `#status=5`, in the URL that the reader sees. */
export function showAddress(address: string): void {
  history.replaceState(null, "", address);
  if (isEmbedded()) send({ kind: "filters", filters: address.slice(1) });
}

/** Makes the console show the rows of a query over the report's logs. */
export const openLines = (sql: string): void => send({ kind: "lines", sql });
