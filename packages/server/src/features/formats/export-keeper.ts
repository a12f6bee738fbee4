/** The member of the service that keeps the versions of editable exports. */
import type { Caller } from '../../types.ts'
import { type ExportedState, type Keeping, notKept } from '../history/exported-versions.ts'

/** The key of the service's member. Not exported, because `keep` checks no permissions. */
export const EXPORTS: unique symbol = Symbol('exports')

/** What a policy and the log see of an import. */
export type ImportOperation = { readonly type: 'import'; readonly path: readonly [string]; readonly format: string }

export interface ExportKeeper {
  /** Keeps a version for an administrator. */
  keep(state: ExportedState): Promise<Keeping>
  /** Keeps a version if the caller may import the file. */
  keepFor(caller: Caller, state: ExportedState, operation: ImportOperation): Promise<Keeping>
}

const keepNothing = async (): Promise<Keeping> => notKept('the server keeps no versions')

export function exportKeeperOf(service: { readonly [EXPORTS]?: ExportKeeper }): ExportKeeper {
  return service[EXPORTS] ?? { keep: keepNothing, keepFor: keepNothing }
}
