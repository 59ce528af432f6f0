/** What a report in a frame posts to the console. `filters` is the fragment of its URL, and `sql` lists the lines of a row. */
export type ReportMessage =
  | { readonly kind: "filters"; readonly filters: string }
  | { readonly kind: "lines"; readonly sql: string };
