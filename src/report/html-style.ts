/**
 * Styles of the static access report and the message log report, using the colors of page/styles/tokens.css. They
 * follow the system's light or dark mode, and support phones and printing.
 */

export const PAGE_STYLE = `
:root { color-scheme: light dark; --bg: #f7f7f5; --surface: #fff; --sunk: #f1f1ee; --line: #e4e4df; --strong: #cfcfc8;
  --text: #191b1f; --muted: #5b606a; --accent: #3f73e0; --wash: #e7eefc; --warn: #8a5300; --warn-fill: #e8a11c;
  --warn-wash: #fdf1d8; --bad: #b01742; --bad-fill: #c9204f; --bad-wash: #fce8ee; --good: #2f9470; --good-wash: #e3f3ec; }
@media (prefers-color-scheme: dark) { :root { --bg: #0d0f12; --surface: #14171b; --sunk: #1c2025; --line: #262b31;
  --strong: #39404a; --text: #e9ebee; --muted: #a2a9b4; --accent: #5b8cf5; --wash: #1a2540; --warn: #f0b849;
  --warn-fill: #e0a02a; --warn-wash: #2c2412; --bad: #ff8fa9; --bad-fill: #ee4a74; --bad-wash: #341722; --good: #3aa37c;
  --good-wash: #14291f; } }
* { box-sizing: border-box; }
body { margin: 0; background: var(--bg); color: var(--text); font: 13.5px/1.45 Inter, ui-sans-serif, system-ui, sans-serif; }
main { max-width: 1360px; margin: 0 auto; padding: 0 24px 40px; }
header { display: flex; flex-wrap: wrap; align-items: baseline; gap: 4px 12px; padding: 16px 0; font-size: 12.5px; }
h1 { margin: 0; padding-right: 12px; border-right: 1px solid var(--strong); font-size: 13.5px; }
header p { margin: 0; font-weight: 600; overflow-wrap: anywhere; }
header p + p { color: var(--muted); font-weight: normal; }
.hero { display: grid; grid-template-columns: minmax(0, 7fr) minmax(0, 5fr); gap: 16px 40px; padding: 24px 0; }
.verdict { display: flex; align-items: baseline; gap: 12px; margin: 0; font-size: 28px; line-height: 1.2; letter-spacing: -0.02em; }
.verdict::before { content: ""; flex: none; width: 11px; height: 11px; border-radius: 50%; background: var(--good); }
.warn .verdict::before, .unknown .verdict::before { border-radius: 2px; background: var(--warn-fill); transform: rotate(45deg); }
.bad .verdict::before { border-radius: 2px; background: var(--bad-fill); }
.hero ul { margin: 0; padding: 0; list-style: none; overflow-wrap: anywhere; }
.verdict + ul { margin: 16px 0 0 23px; }
.hero li { padding: 3px 0; }
.verdict + ul li::before { content: "? "; color: var(--warn); }
.verdict + ul .warn::before { content: "\\25c6  "; }
.verdict + ul .bad::before { content: "\\25a0  "; color: var(--bad); }
.hero button { margin-left: 8px; padding: 0; border: 0; background: none; color: inherit; font: inherit; text-decoration: underline; cursor: pointer; }
.commands code { display: block; margin: 2px 0 8px; padding: 6px 8px; border-radius: 6px; background: var(--sunk); overflow-wrap: anywhere; user-select: all; }
.hero p { margin: 8px 0; color: var(--muted); }
.moved { font-size: 12.5px; }
.moved h2 { margin: 0; padding-bottom: 6px; border-bottom: 1px solid var(--strong); font-size: 12.5px; }
.moved li { display: flex; gap: 8px; border-bottom: 1px solid var(--line); }
.moved li strong { flex: 1; font-weight: normal; }
.moved li span { color: var(--muted); }
small { margin-left: 4px; color: var(--muted); font-size: 11.5px; font-weight: normal; }
dl, section { border: 1px solid var(--line); border-radius: 8px; background: var(--surface); }
dl { display: grid; grid-template-columns: repeat(auto-fit, minmax(160px, 1fr)); margin: 16px 0; overflow: hidden; }
dl div { padding: 13px 16px 11px; box-shadow: 1px 1px 0 var(--line); }
dt { color: var(--muted); font-size: 12.5px; }
dd { margin: 0; font-size: 18px; white-space: nowrap; font-weight: 560; letter-spacing: -0.02em; font-variant-numeric: tabular-nums; }
.warning dd { color: var(--warn); }
.failure dd { color: var(--bad); }
.dim dd { color: var(--muted); }
.panels { columns: 2; column-gap: 16px; }
#levels, #requests, .panels > :only-child { column-span: all; }
section { margin: 0 0 16px; padding: 12px 16px; break-inside: avoid; }
section h2 { margin: 0 0 8px; font-size: 14px; }
figure { position: relative; margin: 0 0 8px; color: var(--muted); font-size: 11.5px; }
svg { display: block; width: 100%; fill: var(--accent); }
figure path { stroke: var(--strong); vector-effect: non-scaling-stroke; }
rect.errors, .failure .trend svg { fill: var(--bad-fill); }
rect.warnings, .warning .trend svg { fill: var(--warn-fill); }
.lane { position: absolute; pointer-events: none; }
figcaption { display: flex; }
figcaption span { min-width: 0; padding: 4px 0 0 4px; border-left: 1px solid var(--strong); }
.trend svg { width: 96px; height: 16px; border-bottom: 1px solid var(--line); }
table { width: 100%; border-collapse: collapse; }
thead { color: var(--muted); font-size: 11.5px; }
th, td { padding: 4px 8px; text-align: right; font-weight: normal; white-space: nowrap; font-variant-numeric: tabular-nums; }
tbody tr { position: relative; z-index: 0; }
tbody td { font-size: 12.5px; }
tbody th { width: 70%; text-align: left; white-space: normal; overflow-wrap: anywhere; }
.bar { width: 0; padding: 0; }
.bar i { position: absolute; inset: 2px auto 2px 0; z-index: -1; min-width: 2px; border-radius: 4px; background: var(--wash); }
.good .bar i { background: var(--good-wash); }
.warning .bar i { background: var(--warn-wash); }
.failure .bar i { background: var(--bad-wash); }
.graph { width: 25%; min-width: 96px; padding-right: 0; text-align: left; }
.graph i { display: block; min-width: 2px; height: 10px; border-radius: 2px; background: var(--accent); }
.own td, .own th { text-align: left; white-space: normal; overflow-wrap: anywhere; }
.own .number { text-align: right; white-space: nowrap; }
details { margin-top: 2px; color: var(--muted); font-size: 11.5px; }
details table { color: var(--text); }
summary { cursor: pointer; }
button.lines { min-height: 24px; margin: -4px 0 -2px 8px; padding: 0; border: 0; background: none; color: var(--muted); font: inherit;
  font-size: 11.5px; text-decoration: underline; cursor: pointer; }
button.lines + details summary { line-height: 24px; }
button.lines::after { content: "copy command"; }
button.lines.copied::after { content: "copied"; }
[data-embedded] button.lines::after { content: "show lines"; }
pre { margin: 4px 0; overflow-x: auto; font-size: 12px; white-space: pre-wrap; }
mark { background: none; color: var(--text); font-weight: bold; }
.hours { display: flex; gap: 1px; }
.hours b { flex: 1; height: 14px; background: var(--accent); }
.filters { display: flex; flex-wrap: wrap; gap: 8px 12px; align-items: center; font-size: 12.5px; }
.filters button, .filters select, .filters input { padding: 5px 10px; border: 1px solid var(--strong); border-radius: 6px;
  background: var(--surface); color: inherit; font: inherit; }
.filters input { margin-left: auto; }
.filters button { cursor: pointer; }
.filters [aria-pressed="true"] { border-color: var(--accent); box-shadow: inset 0 0 0 1px var(--accent); font-weight: bold; }
.filters [hidden] { display: none; }
.filters ~ .panels #levels svg { cursor: crosshair; touch-action: pan-y; }
@media (max-width: 900px) { .hero { grid-template-columns: minmax(0, 1fr); } .panels { columns: 1; } }
@media (max-width: 640px) { main { padding: 0 12px 24px; } .graph, .trend { display: none; } .filters input { margin: 0; }
  th, td { padding: 4px; } #new-messages td:nth-child(4) { white-space: normal; } }
@media print { .filters, .hero button, button.lines { display: none; } body { background: none; } i, b, rect { print-color-adjust: exact; } }
`;
