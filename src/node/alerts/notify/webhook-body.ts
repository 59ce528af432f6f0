/** Converts a notification to what each service documents, within its size limit. */

import type { Notification } from "../../../analysis/rules/notification.js";
import { inertText } from "../../../base/safe-text.js";
import type { Receiver, WebhookService } from "../../../job/alert-rule.js";
import type { AlertEvent } from "../../../job/alert-status.js";

type Webhook = Extract<Receiver, { kind: "webhook" }>;

const LINK_LABEL = "Open in logmr";
/** In UTF-16 code units. Google Chat allows 32,000 bytes and Teams 28 KB, and a unit takes up to three bytes. */
const MAX_LENGTH = { slack: 4000, discord: 2000, "google-chat": 8000, teams: 8000, summary: 1024 } as const;
const SEVERITIES = ["critical", "error", "warning", "info"];

/** Cuts `text` between words, and never inside a code span, where log text would become Markdown. */
function cut(text: string, maxLength: number): string {
  if (text.length <= maxLength) return text;
  const start = text.slice(0, maxLength - 2).replace(/ [^ ]*$|[\ud800-\udbff]$/, "");
  return start.split("`").length % 2 === 0 ? `${start}…\`` : `${start}…`;
}

/** Returns the text and then the link, which is never cut. */
function withLink(text: string, link: string | undefined, maxLength: number): string {
  const tail = link === undefined ? "" : `\n${link}`;
  return cut(text, maxLength - tail.length) + tail;
}

const slackEscaped = (text: string): string =>
  text.replaceAll("&", "&amp;").replaceAll("<", "&lt;").replaceAll(">", "&gt;");

/** Each returns the bodies to post, in order. */
const BODIES: Readonly<
  Record<WebhookService, (notification: Notification, event: AlertEvent, receiver: Webhook) => readonly object[]>
> = {
  // https://docs.slack.dev/messaging/formatting-message-text
  slack: ({ text, link }) => [
    {
      text: withLink(slackEscaped(text), link && `<${slackEscaped(link)}|${LINK_LABEL}>`, MAX_LENGTH.slack),
      unfurl_links: false,
      unfurl_media: false,
    },
  ],
  // https://developers.google.com/workspace/chat/format-messages. It rejects unknown keys.
  "google-chat": ({ text, link }) => [
    { text: withLink(text, link && `<${link}|${LINK_LABEL}>`, MAX_LENGTH["google-chat"]) },
  ],
  // https://discord.com/developers/docs/resources/webhook#execute-webhook
  discord: ({ text, link }) => [
    {
      content: withLink(text, link && `[${LINK_LABEL}](<${link}>)`, MAX_LENGTH.discord),
      allowed_mentions: { parse: [] },
    },
  ],
  teams: (notification) => [teamsBody(notification)],
  pagerduty: pagerDutyEvents,
};

/** An Adaptive Card for a Workflows webhook. Unlike a TextBlock, a TextRun is never read as Markdown. */
function teamsBody({ text, link }: Notification): object {
  const runs = cut(text, MAX_LENGTH.teams).split("`");
  // Only the first spans are set apart, because each run adds to the size.
  const inlines = [...runs.slice(0, 20), runs.slice(20).join("`")].flatMap((run, index) =>
    run === "" ? [] : { type: "TextRun", text: run, ...(index % 2 === 1 && { fontType: "Monospace" }) },
  );
  const content = {
    $schema: "http://adaptivecards.io/schemas/adaptive-card.json",
    type: "AdaptiveCard",
    version: "1.2",
    body: [{ type: "RichTextBlock", inlines }],
    actions: link === undefined ? [] : [{ type: "Action.OpenUrl", title: LINK_LABEL, url: link }],
  };
  return {
    type: "message",
    attachments: [{ contentType: "application/vnd.microsoft.card.adaptive", contentUrl: null, content }],
  };
}

/**
 * Events API v2. `unknown` is an alert of its own, because a later trigger with the same key would neither raise its severity
 * nor page again.
 */
function pagerDutyEvents(
  notification: Notification,
  { state, alert }: AlertEvent,
  { routingKey }: Webhook,
): readonly object[] {
  const { id, rule, text, link, time, labels, nodes, samples, value, command } = notification;
  const eventOf = (action: string, key: string): object => ({
    routing_key: routingKey,
    event_action: action,
    dedup_key: key,
  });
  const unknownKey = `${id}-unknown`;
  const endsUnknown = alert.unknownMs !== undefined && state !== "unknown" ? [eventOf("resolve", unknownKey)] : [];
  if (state === "resolved") return [...(alert.firingMs === undefined ? [] : [eventOf("resolve", id)]), ...endsUnknown];
  const payload = {
    summary: cut(text, MAX_LENGTH.summary),
    source: inertText(nodes[0] ?? "logmr"),
    severity: state === "unknown" ? "warning" : (SEVERITIES.find((known) => known === labels.severity) ?? "error"),
    timestamp: time,
    class: rule,
    custom_details: { value, command, samples: samples.map(inertText) },
  };
  const links = link === undefined ? [] : [{ href: link, text: LINK_LABEL }];
  return [
    { ...eventOf("trigger", state === "unknown" ? unknownKey : id), payload, client: "logmr", links },
    ...endsUnknown,
  ];
}

const DISCORD_HOST = /(?:^|\.)discord(?:app)?\.com$/;

/** Two services reject the standard body, and are recognized by their address too. */
function serviceAt(url: string): WebhookService | undefined {
  const { hostname, pathname } = new URL(url);
  if (hostname === "chat.googleapis.com") return "google-chat";
  return DISCORD_HOST.test(hostname) && !pathname.endsWith("/slack") ? "discord" : undefined;
}

/**
 * Returns the URL to post to, and one to use if that is refused. Discord hands out URLs without a version. They select API v6,
 * whose Retry-After is in milliseconds. A relay that imitates Discord may have no versioned path.
 */
export function webhookUrls({ url, service }: Pick<Webhook, "url" | "service">): {
  readonly url: string;
  readonly fallback?: string;
} {
  const versioned = new URL(url);
  const isDiscord = DISCORD_HOST.test(versioned.hostname);
  const path = versioned.pathname.replace(/^\/api\/(?:v[67]\/)?webhooks\//, "/api/v10/webhooks/");
  if (path === versioned.pathname || !(isDiscord || service === "discord")) return { url };
  versioned.pathname = path;
  return { url: versioned.href, ...(!isDiscord && { fallback: url }) };
}

export function webhookBodies(receiver: Webhook, event: AlertEvent, notification: Notification): readonly object[] {
  const service = receiver.service ?? serviceAt(receiver.url);
  if (service !== undefined) return BODIES[service](notification, event, receiver);
  // Mattermost and other services like Slack show only `text`.
  const { text, link } = notification;
  return [link === undefined ? notification : { ...notification, text: `${text} ${link}` }];
}
