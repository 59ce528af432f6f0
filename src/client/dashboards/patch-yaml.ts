/** Changes a YAML node into a new value, and keeps the comments and the style of every part that stays. */

import { type Document, isMap, isNode, isScalar, isSeq } from "yaml";
import { identified } from "../../analysis/dashboards/panel-ids.js";
import { YAML_STYLE } from "../../analysis/dashboards/parse-dashboards.js";
import { isSameValue } from "../../base/three-way-merge.js";
import type { Panel } from "../../job/dashboard.js";

/** `before` is the value that `node` was parsed as. Returns the node for `after`, which may be `node` itself. */
export function patchedNode(document: Document, node: unknown, before: unknown, after: unknown): unknown {
  if (isNode(node) && isSameValue(before, after)) return node;
  if (isMap(node) && isRecord(before) && isRecord(after)) {
    for (const key of new Set([...Object.keys(before), ...Object.keys(after)])) {
      const [child, old, value] = [node.get(key, true), before[key], after[key]];
      if (value === undefined) node.delete(key);
      else if (key === "panels") node.set(key, patchedPanels(document, child, old as Panel[], value as Panel[]));
      else if (!isSameValue(old, value)) node.set(key, patchedNode(document, child, old, value));
    }
    return node;
  }
  const created = document.createNode(after, YAML_STYLE);
  if (isSeq(node) && isSeq(created) && node.flow) created.flow = true;
  if (!isNode(node)) return created;
  const { comment, commentBefore, spaceBefore } = node;
  // A comment cannot follow a value that takes several lines.
  const isOneLine = isScalar(created) || (isSeq(created) && created.flow);
  const trailing = isOneLine ? { comment } : { commentBefore: commentBefore ?? comment };
  return Object.assign(created, { commentBefore, spaceBefore }, trailing);
}

const isRecord = (value: unknown): value is Readonly<Record<string, unknown>> => value?.constructor === Object;

/** The comments of a panel move with it. */
function patchedPanels(document: Document, list: unknown, before: readonly Panel[], after: readonly Panel[]): unknown {
  if (!isSeq(list) || list.items.length === 0) return document.createNode(after, YAML_STYLE);
  // The parser attaches the comment before the first item to the list.
  const [first] = list.items;
  if (isNode(first) && list.commentBefore) {
    first.commentBefore = [list.commentBefore, first.commentBefore].filter(Boolean).join("\n");
    list.commentBefore = null;
  }
  const earlier = identified(before);
  list.items = identified(after, earlier).map(({ id }, index) => {
    const at = earlier.findIndex((panel) => panel.id === id);
    return patchedNode(document, list.items[at], before[at], after[index]);
  });
  return list;
}
