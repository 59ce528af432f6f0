/** The first byte of a control message, which identifies its protocol. A node ignores a message with an unknown tag. */
export const CONTROL_TAGS = {
  membership: 1,
  job: 2,
  reach: 3,
  hello: 4,
  revocations: 5,
  clock: 6,
  tokens: 7,
  alerts: 8,
  sso: 9,
  small: 10,
  reduction: 11,
  envelope: 12,
} as const;
