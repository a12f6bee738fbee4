/** Edits grants, invitations and rules, and finds, signs out or erases a person. */

import type { BaseServiceOptions } from '../../api/service-options.ts'
import type { Feature } from '../../feature.ts'
import type { KeyRing } from '../../keys.ts'
import { erasePerson } from './erasure.ts'
import { GrantEditor } from './grants.ts'
import { InvitationEditor } from './invitations.ts'
import type { People } from './people.ts'
import { findPerson } from './person-search.ts'
import { RuleEditor } from './rules.ts'
import { signOutPerson } from './sign-out.ts'
import type { DocumentAccess, DocumentInvitations, TenantAccess } from './types.ts'

export const sharingFeature: Feature<
  BaseServiceOptions & { keys?: KeyRing },
  { access?: DocumentAccess; invitations?: DocumentInvitations; rules?: TenantAccess | undefined; people?: People }
> = {
  attach(parts, { keys, signOuts, rules: book, newIncarnation }) {
    const shared = { ...parts, keys }
    const invitations = new InvitationEditor({ ...shared, newSecret: newIncarnation })
    const rules = book && new RuleEditor({ ...shared, rules: book, invitations })
    const about = { ...shared, signOuts, invitations, rules, ruleBook: book }
    const people: People = {
      find: (caller, who, query) => findPerson(about, caller, who, query),
      erase: (caller, who, cursor) => erasePerson(about, caller, who, cursor),
      signOut: (caller, who, token) => signOutPerson(about, caller, who, token),
    }
    return { api: { access: new GrantEditor(shared), invitations, rules, people } }
  },
}
