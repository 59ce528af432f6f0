/** The source files that may name a release older than the previous one, by the reason why that code never expires. */
export const OLDER_RELEASES = {
  /** Data directories, including their member records and certificates, and segments of every release stay readable. */
  "stored data": [
    "cli/cluster/member-lines.ts",
    "client/doctor/diagnose.ts",
    "cluster/alerts/entries.ts",
    "cluster/alerts/notifications.ts",
    "cluster/alerts/rule-progress.ts",
    "cluster/alerts/silences.ts",
    "cluster/job/job-record.ts",
    "cluster/member.ts",
    "credentials/certificates.ts",
    "job/alert-rule.ts",
    "job/gaps.ts",
    "job/legacy-messages.ts",
    "job/manifest-entry.ts",
    "job/masks.ts",
    "job/query-error-details.ts",
    "job/status.ts",
    "job/stored-notes.ts",
    "keep/copying/edited-text.ts",
    "keep/copying/examine-file.ts",
    "keep/copying/file-tracker.ts",
    "keep/copying/plain-reader.ts",
    "keep/copying/rounded-inodes.ts",
    "keep/copying/saved-files.ts",
    "keep/copying/tracked-file.ts",
    "keep/forgetting/rewrite-segment.ts",
    "keep/segments/segment-format.ts",
    "keep/segments/stored-formats.ts",
    "planner/missing-files.ts",
    "sources/files/file-identity.ts",
  ],
  /** The clients, flags and settings of every release keep working. */
  "old client": ["cli/options/piped-input.ts", "client/sso/code-flow.ts", "credentials/messages.ts"],
  /** An outdated member still takes part in membership and sign-in, where it must get no secret and cause no wrong diagnosis. */
  "outdated member": ["client/doctor/network-problems.ts", "credentials/tokens.ts", "node/security/token-relay.ts"],
};
