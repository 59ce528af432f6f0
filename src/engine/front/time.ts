/** Calendars, time zones and time literals, without the rest of the compiler. */

export { zonedText } from "../functions/scalar/zone-functions.js";
export { literalOf, parseInterval } from "../sql/literals.js";
export { isoTimestamp, timestampParts } from "../time/calendar.js";
export { offsetOfMoment, offsetsOf, parseInZone, type TimeZone, timeZoneNamed } from "../time/time-zone.js";
