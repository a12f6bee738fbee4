/** Keeps the version of an editable export, for a request or for the control socket. */
import type { ServiceParts } from '../../api/assemble.ts'
import { readStored } from '../../api/read-stored.ts'
import { documentAttributes, grantsOf } from '../../documents/attributes.ts'
import { labelOf } from '../../documents/document-name.ts'
import type { Feature } from '../../feature.ts'
import { denial } from '../../permissions/permission.ts'
import type { Caller } from '../../types.ts'
import { type ExportedState, type Keeping, keepExported, notKept } from '../history/exported-versions.ts'
import { Keeper } from '../history/keeper.ts'
import { EXPORTS, type ExportKeeper, type ImportOperation } from './export-keeper.ts'

export const formatsFeature: Feature<unknown, { readonly [EXPORTS]?: ExportKeeper }> = {
  attach(parts) {
    const keeper = parts.hooks.keptVersions
    if (!(keeper instanceof Keeper)) return undefined
    const keep = (state: ExportedState): Promise<Keeping> =>
      keepExported(keeper, parts.loader, state).catch((cause: unknown) => {
        parts.onWarning?.(`the version of an export of ${labelOf(state)} could not be kept`, cause)
        return notKept('the store failed; see the log of the server')
      })
    const keepFor: ExportKeeper['keepFor'] = async (caller, state, operation) =>
      (await mayImport(parts, caller, state.id, operation)) ? keep(state) : notKept('that requires write access')
    return { api: { [EXPORTS]: { keep, keepFor } } }
  },
}

/** Asks the roles and the policy as the import of an unchanged file would. */
async function mayImport(parts: ServiceParts, caller: Caller, id: string, operation: ImportOperation) {
  const { permissions, gate, previews } = parts
  const head = await readStored(parts, caller, id, async (found) => found)
  if (denial(permissions.of(caller, id, grantsOf(head)), 'writer') !== undefined) return false
  const { type } = documentAttributes(head)
  const change = { by: 'operations', type, operations: [operation] } as const
  const write = { action: 'write', principal: caller, document: id, door: 'http', fields: operation.path } as const
  return (await gate.ask({ ...write, change }, () => previews.of(head.key, { type, write: () => {} }))) === undefined
}
