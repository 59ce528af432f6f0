/** Recognizes the key of a response time by its name, such as `responseTime` or `duration_ms`. */

const NAME =
  /^(?:(?:http|req|request|res|resp|response|event|total)[._-]?)*(?:(?:response|resp|request|req|process(?:ing)?|exec(?:ution)?|serve|total)[_-]?time|duration|latency|elapsed(?:[_-]?time)?|took|time[_-]?taken|rt)(?:[._-]?in)?(?:[._-]?(ms|msec|millis|milliseconds)|[._-]?(us|usec|micros|microseconds)|[._-]?(ns|nsec|nanos|nanoseconds)|([._-]s|[._-]?sec(?:ond)?s?))?$/i;
const UNITS_PER_SECOND = [1e3, 1e6, 1e9, 1];

export const isResponseTimeKey = (key: string): boolean => NAME.test(key);

/** Returns the units per second of a response time whose key names its unit. */
export function unitOfResponseTime(key: string): number | undefined {
  const [, ...units] = NAME.exec(key) ?? [];
  return UNITS_PER_SECOND[units.findIndex((unit) => unit !== undefined)];
}
