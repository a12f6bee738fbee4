/** Lists of objects whose members are optional hooks. */

/** Returns a hook from the first object that has it. */
export function hookOf<F, K extends keyof F>(features: Iterable<F>, name: K): F[K] | undefined {
  for (const feature of features) if (feature[name]) return feature[name]
  return undefined
}

/** Returns a hook of one of the features that every client has. */
export function builtIn<F, K extends keyof F>(features: Iterable<F>, name: K): NonNullable<F[K]> {
  return hookOf(features, name) as NonNullable<F[K]>
}
