import { MINUTE_MS } from "../base/time-units.js";
import { DEFAULT_INCIDENT, generateIncident, type Incident } from "./incident.js";

export const DEMO_HOURS = 3;

/**
 * Returns the incident of `logmr demo`: after a deployment, checkouts on one machine time out waiting for the database.
 * The manual shows its counts, so only the timestamps depend on `nowMs`. They shift by whole minutes, which keeps every
 * record in its bucket.
 */
export const demoIncident = (nowMs: number): Incident =>
  generateIncident({
    scenario: "deploy",
    seed: 63,
    hours: DEMO_HOURS,
    formats: ["access", "traced", "spans", "syslog"],
    plan: { burst: undefined, failuresWait: true },
    endMs: Math.floor(nowMs / MINUTE_MS) * MINUTE_MS,
    simulatedEndMs: DEFAULT_INCIDENT.endMs,
  });
