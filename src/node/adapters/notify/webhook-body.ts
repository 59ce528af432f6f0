/** Adapts a notification to the chat services that reject the standard body. */

import type { Notification } from "../../../analysis/rules/notification.js";

const DISCORD_HOST = /(?:^|\.)discord(?:app)?\.com$/;
const MAX_DISCORD_CHARACTERS = 2000;

/** Google Chat rejects unknown keys. Discord requires `content`, except at its Slack-compatible address. */
export function webhookBody(url: string, notification: Notification): object {
  const { hostname, pathname } = new URL(url);
  const { text } = notification;
  if (hostname === "chat.googleapis.com") return { text };
  if (!DISCORD_HOST.test(hostname) || pathname.endsWith("/slack")) return notification;
  return { content: [...text].slice(0, MAX_DISCORD_CHARACTERS).join(""), allowed_mentions: { parse: [] } };
}
