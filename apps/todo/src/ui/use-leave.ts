import type { OpenDoc } from '@joinery/client'
import { useClient } from '@joinery/client/react'
import { account } from '../account.ts'
import { isOwn, userId } from '../device.ts'
import { leave } from '../model/people.ts'
import type { ListFields } from '../model/schema.ts'
import { giveRole } from '../sharing.ts'
import { useToast } from './toast.tsx'
import type { Act } from './use-act.ts'

interface LeaveOptions {
  readonly doc: OpenDoc<ListFields>
  readonly act: Act
  readonly canEdit: boolean
  /** Called when the list has to be closed. */
  readonly onLeave: () => void
}

/** Leaves a list. People give up their role in the lists of others, and delete their own. */
export function useLeave({ doc, act, canEdit, onLeave }: LeaveOptions): () => void {
  const client = useClient()
  const say = useToast()
  const fail = ({ message }: Error) => say({ text: `This did not work: ${message}` })
  return () => {
    const isDeleting = account !== undefined && isOwn(doc.id)
    if (isDeleting && !confirm('Delete this list for everybody?')) return
    if (!isDeleting && canEdit) act((root) => leave(root, userId))
    if (isDeleting) client?.delete(doc.id).catch(fail)
    else if (account !== undefined && client !== undefined) {
      // After the last edit, which still needs the role.
      const saved = doc.status.pending > 0 ? doc.saved() : Promise.resolve()
      saved.then(() => giveRole(client, doc.id, userId, 'none')).catch(fail)
    }
    onLeave()
  }
}
