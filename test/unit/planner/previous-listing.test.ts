/** While a node of the previous release is a member, every node lists an inferred access log as that release does. */

import { expect, test } from "vitest";
import type { Member } from "../../../src/cluster/member.js";
import { withMasks } from "../../../src/job/masks.js";
import { OWN_REVISIONS } from "../../../src/planner/revisions/own-revisions.js";
import { listingFor } from "../../../src/planner/revisions/previous-listing.js";
import type { DescribeRequest, FileDescription, Listing } from "../../../src/ports/source-catalog.js";

const START = '[$time_local] "$request" ';
const LABELED = `${START}$status $body_bytes_sent rt=$request_time $field6 shard="$shard"`;
const POSITIONAL = `${START}$status $body_bytes_sent rt=$field5 $field6 shard="$field7"`;
const CURRENT = { name: "new", state: "alive", revisions: OWN_REVISIONS } as unknown as Member;
const PREVIOUS = { ...CURRENT, name: "old", revisions: {} } as Member;

function listed(members: readonly Member[], format: string, requested?: string): FileDescription | undefined {
  const listing = { files: [{ path: "a.log", format }] } as unknown as Listing;
  return listingFor(members, { format: requested } as DescribeRequest, listing).files[0];
}

test.each([
  [LABELED, POSITIONAL],
  [`docker:${LABELED}`, `docker:${POSITIONAL}`],
  [`${START}- status=$status rt=$request_time`, `${START}- status=$status rt=$field5`],
  [
    '$remote_addr [$time_local] $field3 "$request" $status $body_bytes_sent "$http_user_agent" rt=$request_time $field9 urt="$upstream_response_time" host=$host $field12',
    '$remote_addr [$time_local] $field3 "$request" $status $body_bytes_sent "$http_user_agent" rt=$field8 $field9 urt="$field10" host=$field11 $field12',
  ],
  [
    "[$time_local] | $remote_addr | $request | status=$status | size=$body_bytes_sent | rt=$request_time | user=$remote_user",
    "[$time_local] | $remote_addr | $request | status=$status | size=$body_bytes_sent | rt=$field6 | user=$field7",
  ],
  [withMasks(LABELED, { requested: "emails" }) ?? "", withMasks(POSITIONAL, { requested: "emails" })],
])("%s is listed by position, with a note", (format, expected) => {
  expect(listed([CURRENT, PREVIOUS], format)).toMatchObject({
    format: expected,
    note: expect.stringContaining("Until all nodes are upgraded"),
  });
});

test.each([
  ["every node is upgraded", [CURRENT], LABELED, undefined],
  ["it has no labeled names", [CURRENT, PREVIOUS], POSITIONAL, undefined],
  ["it was requested", [CURRENT, PREVIOUS], LABELED, LABELED],
  ["it is a custom format", [CURRENT, PREVIOUS], `own:shop:${LABELED}`, `detect:["own:shop"]`],
])("a template stays if %s", (_, members, format, requested) => {
  expect(listed(members, format, requested)).toEqual({ path: "a.log", format });
});
