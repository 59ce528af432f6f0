/** Calendars, time zones and time literals, without the rest of the compiler. */

export { literalOf, parseInterval } from "../sql/literals.js";
export { isoTimestamp, timestampParts } from "../time/calendar.js";
export { offsetOfMoment, offsetsOf, parseInZone, type TimeZone, timeZoneNamed } from "../time/time-zone.js";
