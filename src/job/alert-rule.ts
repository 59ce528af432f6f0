/** Alert rules and receivers, as `logmr alerts apply` parses them. They are stored and replicated as JSON. */

export interface RuleSet {
  readonly rules: readonly AlertRule[];
  readonly receivers: readonly Receiver[];
}

export interface AlertRule {
  readonly name: string;
  readonly condition: RuleCondition;
  /** The inputs, as `NAME:glob`. If the SQL names its sources, these are the ones that it names. */
  readonly sources: readonly string[];
  /** See `JobRequest.format`. It has the definitions of `alerts apply --formats`. */
  readonly format?: string;
  /** As for `--mask`. In an applied rule, it includes the mask of the user, and `format` has it too. */
  readonly mask?: string;
  /** The zone of the calendar functions and literals in its query, such as `Europe/Berlin`. The default is UTC. */
  readonly timeZone?: string;
  /** The rule is evaluated at each multiple of this interval since the Unix epoch, called a tick. */
  readonly everyMs: number;
  /** A tick reads the records from `tick - windowMs` up to, but not including, `tick`. */
  readonly windowMs: number;
  /** How long the condition must hold before the alert fires. */
  readonly forMs: number;
  /** How long an alert goes on firing after its condition last held. */
  readonly keepFiringMs?: number;
  /** The rule fires and resolves without this many machines, or this percentage of its holders. */
  readonly allowMissing?: { readonly machines: number } | { readonly percent: number };
  /** Names of receivers. */
  readonly notify: readonly string[];
  /** Added to each alert, such as `severity: page`. */
  readonly labels: Labels;
  readonly description?: string;
  /** The console that notifications link to, unless their receiver names one. It ends with a slash. */
  readonly consoleUrl?: string;
  /** The rule as its file spells it. */
  readonly yaml?: string;
}

export type Labels = Readonly<Record<string, string>>;

export type RuleCondition = ThresholdCondition | SqlCondition | AnomalyCondition | NewPatternCondition;

/** Both bounds are exclusive. If both are set, either one raises the alert. */
export interface Bounds {
  readonly above?: number;
  readonly below?: number;
}

/** Compares the number of matching records. An empty search matches every record. */
export interface ThresholdCondition extends Bounds {
  readonly kind: "threshold";
  readonly search: string;
}

/** Each row of the result is one alert. With bounds, only the rows whose value exceeds them are. */
export interface SqlCondition extends Bounds {
  readonly kind: "sql";
  readonly sql: string;
  /** Set if the query limits the time with `now()` and the rule has no window of its own. */
  readonly ignoresWindow?: true;
}

export interface AnomalyCondition {
  readonly kind: "anomaly";
  readonly search: string;
}

export interface NewPatternCondition {
  readonly kind: "new-pattern";
  readonly search: string;
}

export const WEBHOOK_SERVICES = ["slack", "google-chat", "discord", "teams", "pagerduty"] as const;
export type WebhookService = (typeof WEBHOOK_SERVICES)[number];

/**
 * The URL, headers and key may be secrets, so they must not be logged or shown. A service is a kind of webhook.
 */
export type Receiver = {
  readonly name: string;
  readonly url: string;
  /** By name in lower case. */
  readonly headers?: Readonly<Record<string, string>>;
  /** The console that notifications link to. It ends with a slash. */
  readonly consoleUrl?: string;
} & (
  | { readonly kind: "webhook"; readonly service?: WebhookService; readonly routingKey?: string }
  | { readonly kind: "alertmanager" }
  | { readonly kind: "nats"; readonly subject: string }
);

/** A longer comment on a silence is cut. */
export const MAX_COMMENT_CHARACTERS = 500;
