/** The queries that were run in this browser, newest first. */

const HISTORY_KEY = "logmr-queries";
const MAX_HISTORY = 30;

export const readHistory = (): readonly string[] => JSON.parse(localStorage.getItem(HISTORY_KEY) ?? "[]");

export const remember = (sql: string): void =>
  localStorage.setItem(HISTORY_KEY, JSON.stringify([...new Set([sql, ...readHistory()])].slice(0, MAX_HISTORY)));

export const clearHistory = (): void => localStorage.removeItem(HISTORY_KEY);
