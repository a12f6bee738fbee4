/** Lists of objects whose members are optional hooks. */
import { refuse } from '@joinery/http-client/common'

/** Returns a hook from the first object that has it. */
export function hookOf<F, K extends keyof F>(features: Iterable<F>, name: K): F[K] | undefined {
  for (const feature of features) if (feature[name]) return feature[name]
  return undefined
}

/** Refuses a call that a client of `@joinery/client/lite` cannot serve. */
export function missing(feature: string): never {
  return refuse('CLIENT_ARGUMENT', `this needs \`${feature}\` in the \`features\` of createClient()`)
}
