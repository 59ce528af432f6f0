/** The state of the cluster: the verdict, what to do, the nodes, the running jobs, and which node has which logs. */

import type { JSX } from "preact";
import { useState } from "preact/hooks";
import { shellWord } from "../../../base/shell-word.js";
import { MAX_LISTED_MEMBERS, needsAttention } from "../../../client/fleet-summary.js";
import type { ListedFile } from "../../../service/operations/sources.js";
import type { ListedMember } from "../../../wire/wire-cluster.js";
import { bytes, counted, duration, listed } from "../format.js";
import { href } from "../location.js";
import { Card, CommandBox, Dot, Grid, Head, Verdict } from "../parts.js";
import { status } from "../status.js";
import { clock } from "../times.js";
import { health, sourceNames, stateOf, toneOf } from "./health.js";
import { RunningJobs, useJobs } from "./jobs-page.js";
import { totalBytes, useSources } from "./sources-page.js";
import { type Usage, useUsage } from "./use-usage.js";

export function OverviewPage(): JSX.Element {
  const jobs = useJobs();
  const files = useSources().value?.files;
  const { members, tone } = health.value;
  const isNew = tone === "good" && sourceNames(members).length === 0;
  return (
    <div class="page">
      <div class="overview-top">
        {isNew ? <FirstSteps /> : <Summary />}
        <Changes />
      </div>
      <div class="overview-cards">
        <Nodes />
        <div>
          <RunningJobs {...jobs} />
          {!isNew && (members.length > MAX_LISTED_MEMBERS ? <SourceCounts /> : <Holdings files={files} />)}
        </div>
      </div>
    </div>
  );
}

function Summary(): JSX.Element {
  const { tone, headline, impact, members, absent, lacking } = health.value;
  const { problem, lostNode, node } = status.value.cluster ?? {};
  const complete = sourceNames(members).filter((name) => !lacking.includes(name));
  const down = absent.filter((member) => toneOf(member) === "bad").map(({ name }) => name);
  if (problem !== undefined) {
    return (
      <Verdict tone={tone} headline={headline}>
        <p class="muted">{impact} The tables show the last known state.</p>
        <pre class="page-problem">{problem}</pre>
      </Verdict>
    );
  }
  return (
    <Verdict tone={tone} headline={headline}>
      {lostNode !== undefined && (
        <p class="muted">
          The console has moved from {lostNode} to {node}. Running jobs continue.
        </p>
      )}
      {lacking.length > 0 && (
        <p>
          <b class={tone}>{lossText(lacking, absent)}</b> Explore shows the rest. Query and Report need “Allow gaps”.
        </p>
      )}
      {complete.length > 0 && (
        <p class={tone === "good" ? "muted" : ""}>
          All logs of <b>{listed(complete)}</b> are available.
        </p>
      )}
      {down.length > 0 && (
        <p class="overview-advice">
          Start <code>logmr-node</code> on {listed(down)} with the same data directory, and the cluster recovers by
          itself. If {down.length === 1 ? "the node is" : "the nodes are"} gone for good, run{" "}
          <code>logmr members retire {down.map(shellWord).join(" ")}</code>.
        </p>
      )}
    </Verdict>
  );
}

function lossText(lacking: readonly string[], absent: readonly ListedMember[]): string {
  const holders = absent.filter(({ sources }) => sources.some(({ name }) => lacking.includes(name)));
  const offers = holders.flatMap(({ sources }) => sources.filter(({ name }) => lacking.includes(name)));
  const sum = (key: "files" | "bytes"): number => offers.reduce((total, offer) => total + (offer[key] ?? 0), 0);
  const isKnown = offers.every(({ files }) => files !== undefined);
  // A node remembers only the files that queries have selected.
  const what = isKnown ? `at least ${counted(sum("files"), "file")} (${bytes(sum("bytes"))})` : "the files";
  const except = offers.some(({ keptIn }) => keptIn !== undefined) ? ", except for kept logs" : "";
  return `${listed(lacking)} ${lacking.length === 1 ? "lacks" : "lack"} ${what} of ${listed(holders.map(({ name }) => name))}${except}.`;
}

function FirstSteps(): JSX.Element {
  const { members, headline } = health.value;
  return (
    <Verdict tone="good" headline={`${headline} There are no logs yet.`}>
      <p class="muted">No node offers a source that you may read.</p>
      <ol class="overview-steps">
        <li>
          <b>Offer a directory.</b> Restart the node with a name for its logs.
          <CommandBox command="logmr-node --logs web=/var/log/nginx" />
        </li>
        <li>
          <b>Add machines.</b>{" "}
          {members.length > 1 ? "Done." : "Run this on each of them, with a token if the cluster is secured."}
          <CommandBox command={`logmr-node --join ${members[0]?.listen} --logs web=/var/log/nginx`} />
        </li>
        <li>
          <b>Search.</b> The logs appear in <a href={href("explore")}>Explore</a> at once.
        </li>
      </ol>
    </Verdict>
  );
}

function Changes(): JSX.Element {
  const changes = status.value.cluster?.changes ?? [];
  return (
    <section class="overview-changes">
      <h2>Recent changes</h2>
      {changes.length === 0 && <p class="muted">None since the console started.</p>}
      {changes.slice(0, 6).map(({ atMs, node, text }) => (
        <p key={`${atMs} ${node}`}>
          <span class="muted">{clock(atMs)}</span> <b>{node}</b> <span class="muted">{text}</span>
        </p>
      ))}
    </section>
  );
}

interface Files {
  readonly files: readonly ListedFile[] | undefined;
}

const heldBy = (files: readonly ListedFile[], node: string): readonly ListedFile[] =>
  files.filter(({ holders }) => holders.includes(node));

function Nodes(): JSX.Element {
  const { members, absent } = health.value;
  const usage = useUsage();
  const [showsAll, setShowsAll] = useState(false);
  const hasProblem = (member: ListedMember): boolean =>
    needsAttention(member) || (usage.get(member.id)?.freeDisk ?? 1) < LOW_DISK;
  const shown = showsAll || members.length <= MAX_LISTED_MEMBERS ? members : members.filter(hasProblem);
  const zones = [...new Set(shown.map(({ zone }) => zone))].sort();
  return (
    <Card title="Nodes" note={`${members.length - absent.length} of ${members.length} up`}>
      <Grid label="Nodes">
        <Head names={["Node", "State", ">Reads", ">Disk free", ">Threads", ">Version"]} />
        {zones.map((zone) => (
          <tbody key={zone}>
            {zones.join() !== "" && (
              <tr class="grid-group">
                <th scope="rowgroup" colSpan={6}>
                  {zone === "" ? "No zone" : `Zone ${zone}`}
                </th>
              </tr>
            )}
            {shown.map(
              (member) =>
                member.zone === zone && <NodeRow key={member.id} member={member} usage={usage.get(member.id)} />,
            )}
          </tbody>
        ))}
      </Grid>
      {shown.length < members.length && (
        <p>
          <button type="button" class="btn" onClick={() => setShowsAll(true)}>
            Show {counted(members.length - shown.length, "healthy node")}
          </button>
        </p>
      )}
    </Card>
  );
}

/** Below this fraction of free disk space, the figure is highlighted. */
const LOW_DISK = 0.1;

interface NodeProps {
  readonly member: ListedMember;
  readonly usage: Usage | undefined;
}

function NodeRow({ member, usage }: NodeProps): JSX.Element {
  const { name, grpc, threads, version, absentMs, clockSkewMs, blocked = [] } = member;
  const tone = toneOf(member);
  const { uptimeMs, bytesPerSecond, freeDisk }: Partial<Usage> = (tone === "good" && usage) || {};
  const sinceMs = absentMs ?? uptimeMs;
  return (
    <tr class={`is-${tone}`}>
      <th scope="row" title={grpc}>
        <Dot tone={tone} /> {name} {name === status.value.cluster?.node && <span class="page-tag">connected</span>}
      </th>
      <td>
        {tone === "good" ? "up" : <b class={tone}>{stateOf(member)}</b>}
        {sinceMs !== undefined && ` for ${duration(sinceMs)}`}
        {clockSkewMs !== undefined && <span class="warn">, clock off by {duration(Math.abs(clockSkewMs))}</span>}
        {blocked.length > 0 && <span class="warn">, {listed(blocked.map(({ port }) => port))} port blocked</span>}
      </td>
      <td class="right">
        {bytesPerSecond !== undefined && (bytesPerSecond > 0 ? `${bytes(bytesPerSecond)}/s` : "idle")}
      </td>
      <td class={(freeDisk ?? 1) < LOW_DISK ? "right warn" : "right"}>
        {freeDisk !== undefined && `${Math.floor(100 * freeDisk)}%`}
      </td>
      <td class="right">{threads}</td>
      <td class="right muted">{version}</td>
    </tr>
  );
}

/** A large cluster has too many nodes for a column each. */
function SourceCounts(): JSX.Element {
  const { members } = health.value;
  return (
    <Card title="Sources">
      <Grid label="Sources">
        <Head names={["Source", ">Nodes", "Missing"]} />
        <tbody>
          {sourceNames(members).map((source) => {
            const holders = members.filter(({ sources }) => sources.some(({ name }) => name === source));
            const absent = holders.filter(({ state }) => state !== "alive").map(({ name }) => name);
            return (
              <tr key={source}>
                <th scope="row">
                  <a href={href("sources")}>{source}</a>
                </th>
                <td class="right">
                  {holders.length - absent.length} of {holders.length}
                </td>
                <td class="bad">{absent.length > 0 && listed(absent)}</td>
              </tr>
            );
          })}
        </tbody>
      </Grid>
    </Card>
  );
}

function Holdings({ files = [] }: Files): JSX.Element {
  const members = health.value.members.filter(({ sources }) => sources.length > 0);
  const cell = (source: string, { name: node, sources, state }: ListedMember): JSX.Element | undefined => {
    const offer = sources.find(({ name }) => name === source);
    if (offer === undefined) return undefined;
    if (state !== "alive") return <span class="holding missing">missing</span>;
    const held = heldBy(files, node).filter((file) => file.source === `${source}:`);
    const size = files.length === 0 ? "–" : bytes(totalBytes(held));
    return <span class={offer.shared ? "holding shared" : "holding"}>{offer.shared ? `${size}, shared` : size}</span>;
  };
  return (
    <Card title="Sources by node" note="size of the files">
      <Grid label="Sources by node">
        <Head names={["Source", ...members.map(({ name }) => name)]} />
        <tbody class="holdings">
          {sourceNames(members).map((source) => (
            <tr key={source}>
              <th scope="row">
                <a href={href("sources")}>{source}</a>
              </th>
              {members.map((member) => (
                <td key={member.id}>{cell(source, member)}</td>
              ))}
            </tr>
          ))}
        </tbody>
      </Grid>
    </Card>
  );
}
