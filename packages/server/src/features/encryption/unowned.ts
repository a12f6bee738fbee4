/** In a tenant without rules, an encrypted document that has no grants is private only in its content. */
import type { ServiceParts } from '../../api/assemble.ts'
import { ownNameOf } from '../../permissions/who.ts'
import type { Caller } from '../../types.ts'

const ADVICE = 'add a rule, use `--new-documents private` (`newDocuments`), or pass `strictRoles` to openEncryption()'

/** Warns about the first such document that a person creates. */
export function warnOfUnowned({ permissions, onWarning }: ServiceParts): (caller: Caller) => void {
  let hasWarned = false
  return (caller) => {
    if (hasWarned || ownNameOf(caller) === undefined || permissions.creatorsOwn(caller.tenant)) return
    hasWarned = true
    const tenant = JSON.stringify(caller.tenant)
    onWarning?.(
      `anybody in the tenant ${tenant} can delete an encrypted document that is not shared: ${ADVICE}`,
      undefined,
    )
  }
}
