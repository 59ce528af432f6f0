/** Finds sibling directories that import each other, which is possible without any cycle between files. */

/** Both paths are relative to the package root. */
export interface Import {
  readonly from: string;
  readonly to: string;
}

/** Returns the two sibling directories that an import connects. Undefined if a file is directly in their parent. */
function directoriesOf({ from, to }: Import): Import | undefined {
  const [source, target] = [from.split("/").slice(0, -1), to.split("/").slice(0, -1)];
  const depth = source.findIndex((name, index) => name !== target[index]);
  if (depth < 0 || depth >= target.length) return undefined;
  return { from: source.slice(0, depth + 1).join("/"), to: target.slice(0, depth + 1).join("/") };
}

/** Returns one import for each dependency between directories that is part of a cycle. */
export function directoryCycles(imports: readonly Import[]): Import[] {
  const graph = new Map<string, Map<string, Import>>();
  for (const example of imports) {
    const edge = directoriesOf(example);
    if (edge !== undefined) graph.set(edge.from, (graph.get(edge.from) ?? new Map()).set(edge.to, example));
  }
  const reaches = (start: string, goal: string): boolean => {
    const visited = new Set([start]);
    for (const directory of visited) for (const next of graph.get(directory)?.keys() ?? []) visited.add(next);
    return visited.has(goal);
  };
  return [...graph].flatMap(([from, targets]) =>
    [...targets].flatMap(([to, example]) => (reaches(to, from) ? [example] : [])),
  );
}
