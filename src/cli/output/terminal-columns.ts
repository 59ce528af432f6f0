const DEFAULT_COLUMNS = 80;

/** Returns a terminal's width. A terminal of unknown size reports 0 or undefined. */
export const terminalColumns = ({ columns }: { readonly columns?: number }): number =>
  columns === undefined || columns === 0 ? DEFAULT_COLUMNS : columns;
