/** Helpers that throw `ClusterError`. */
import { ClusterError, type ClusterErrorCode } from './errors.ts'

const kinds = {
  vm: ['CLUSTER_VM_UNKNOWN', 'virtual machine'],
  node: ['CLUSTER_NODE_UNKNOWN', 'node'],
  resource: ['CLUSTER_RESOURCE_UNKNOWN', 'resource'],
} as const

/** Returns `found`, or throws the `CLUSTER_*_UNKNOWN` error for `kind` if it is undefined. */
export function requireFound<T>(kind: keyof typeof kinds, id: string, found: T | undefined): T {
  if (found !== undefined) return found
  const [code, name] = kinds[kind]
  return fail(code, `there is no ${name} ${JSON.stringify(id)}`)
}

export function fail(code: ClusterErrorCode, detail: string): never {
  throw new ClusterError(code, detail)
}
