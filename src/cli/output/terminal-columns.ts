const DEFAULT_COLUMNS = 80;
const DEFAULT_ROWS = 24;

/** Returns a terminal's width. A terminal of unknown size reports 0 or undefined. */
export const terminalColumns = ({ columns }: { readonly columns?: number }): number =>
  columns === undefined || columns === 0 ? DEFAULT_COLUMNS : columns;

/** Returns a terminal's height. */
export const terminalRows = ({ rows }: { readonly rows?: number }): number => rows || DEFAULT_ROWS;
