/** Converts between Unix microseconds and milliseconds with a fraction. Both directions are exact until the year 2248. */

export function microsOf(ms: number): bigint {
  const whole = Math.floor(ms);
  return BigInt(whole) * 1000n + BigInt(Math.round((ms - whole) * 1000));
}

export const exactMsOf = (micros: bigint): number => Number(micros / 1000n) + Number(micros % 1000n) / 1000;

/** Returns ISO 8601 text in UTC with three decimal places, or with six if they are needed. */
export function exactIsoOf(ms: number): string {
  const whole = Math.floor(ms);
  const rest = Math.round((ms - whole) * 1000);
  return new Date(whole).toISOString().replace("Z", rest === 0 ? "Z" : `${String(rest).padStart(3, "0")}Z`);
}
