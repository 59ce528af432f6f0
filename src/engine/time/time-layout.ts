/** A timestamp layout. See assembly/time-layouts.ts. */
export type TimeLayout =
  | "clf"
  | "clf-local"
  | "iso"
  /** Like `iso`, but requires a T between date and time. */
  | "rfc3339"
  | "ctime"
  /** Any of `iso`, `clf`, `clf-local`, `ctime` or an epoch number, detected per value. */
  | "any"
  /** Has no year. `lastMonth` is the latest possible month, counted from year 0. */
  | { readonly syslog: { readonly lastMonth: number } }
  /**
   * A strftime pattern with `%Y %y %m %b %d %a %H %M %S %p %T %F`. `%B` is a month name of any length and case, in one of
   * several languages. `%S` accepts a fraction, and `%i` is seconds without
   * one. `%f` is the digits of a fraction. `%z` is an optional offset, and `%Z` is an offset or a name such as `CET`. Without a year, `lastMonth` works
   * as for syslog.
   */
  | { readonly strptime: string; readonly lastMonth?: number }
  /** An epoch number with this many units per second. Only seconds may have a fraction. */
  | { readonly epoch: 1 | 1000 | 1_000_000 };
