/** Who may open which page. Each page is a document with roles of its own. */
import type { SharedDocument } from '@joinery/client'
import { useSharedDocuments } from '@joinery/client/react'
import { useMemo } from 'react'
import { account } from '../../../todo/src/account.ts'
import { firstPages } from '../first-pages.ts'
import { documentOf, PRIVATE } from '../model.ts'

export type RoleOf = (page: string) => SharedDocument['role']

/** Whether everybody may edit a page, which nobody can change. */
export const isForAll = (page: string): boolean => account === undefined || firstPages.some(({ id }) => id === page)

/** A person owns the pages whose ids begin with their own. */
export const isOwn = (page: string): boolean =>
  account !== undefined && ['', PRIVATE].some((prefix) => page.startsWith(`${prefix}${account?.id}-`))

const everything: RoleOf = () => 'writer'

function useSharedRoles(): RoleOf {
  const shared = useSharedDocuments()
  return useMemo(() => {
    const roles = new Map(shared.map(({ id, role }) => [id, role]))
    return (page) => {
      if (isForAll(page)) return 'writer'
      // New ones are not in the list of the server yet.
      return isOwn(page) ? 'owner' : (roles.get(documentOf(page)) ?? 'none')
    }
  }, [shared])
}

/** What the user may do in each page; as the server said last while offline. */
export const usePageRoles: () => RoleOf = account === undefined ? () => everything : useSharedRoles

export function useMayEdit(): (page: string) => boolean {
  const roleOf = usePageRoles()
  return (page) => ['writer', 'owner'].includes(roleOf(page))
}
