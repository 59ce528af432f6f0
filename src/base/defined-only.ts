/** Copies an object without its undefined properties, for types whose optional properties must be absent. */
export const definedOnly = <Shape extends object>(
  object: Shape,
): { [Key in keyof Shape]?: Exclude<Shape[Key], undefined> } =>
  Object.fromEntries(Object.entries(object).filter(([, value]) => value !== undefined)) as never;
