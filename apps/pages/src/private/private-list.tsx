/** The private pages in the sidebar. Their tree is separate, so that plain pages never offer their titles as links. */
import { Lock } from 'lucide-react'
import { type ReactElement, useState } from 'react'
import { Dialog } from '../../../todo/src/ui/dialog.tsx'
import { PRIVATE } from '../model.ts'
import { useCreatePage } from '../tree/use-create-page.ts'
import { useOutline } from '../tree/use-outline.ts'
import { DeletedPages, type ListProps, PageList } from '../ui/page-list.tsx'
import { Keys } from './keys.tsx'
import { useKeys } from './use-encryption.ts'

export function PrivateList(props: ListProps): ReactElement {
  const { state, hasRecoveryCode } = useKeys().status
  const [isOpen, setOpen] = useState(false)
  const advice = {
    loading: 'Waiting for your keys',
    locked: 'Unlock this device',
    forked: 'Check your keys',
    ready: hasRecoveryCode ? undefined : 'Save a recovery code',
  }[state]
  return (
    <section className="private-list" aria-label="Private pages">
      <header>
        <Lock size={14} /> Private
        <button type="button" onClick={() => setOpen(true)}>
          Your keys
        </button>
      </header>
      {(state === 'ready' || state === 'forked') && <Pages {...props} />}
      {advice && (
        <button type="button" className="advice" onClick={() => setOpen(true)}>
          {advice}
        </button>
      )}
      {isOpen && (
        <Dialog title="Your keys" onClose={() => setOpen(false)}>
          <Keys />
        </Dialog>
      )}
    </section>
  )
}

function Pages({ page, words }: ListProps): ReactElement {
  const { outline, refusal } = useOutline(PRIVATE)
  const createPage = useCreatePage(outline, true)
  return (
    <>
      <PageList outline={outline} refusal={refusal} page={page} words={words} />
      <button type="button" className="new" onClick={() => void createPage()}>
        + New private page
      </button>
      <DeletedPages outline={outline} />
    </>
  )
}
