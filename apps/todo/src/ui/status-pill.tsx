import type { LiveDoc } from '@joinery/client'
import { useClient, useStatus } from '@joinery/client/react'
import type { ReactElement } from 'react'
import type { ListFields } from '../model/schema.ts'
import { summarize } from '../status.ts'
import type { ShownAccess } from './use-access.ts'

const explained = {
  good: 'All changes are saved on the server.',
  busy: 'Changes are being sent to the server.',
  off: 'You can keep editing. Changes are saved on this device and sent when there is a connection. Click to try now.',
  bad: 'The server rejected an edit.',
}

interface StatusPillProps {
  readonly doc: LiveDoc<ListFields>
  readonly access: ShownAccess
}

/** Shows whether the changes are saved. */
export function StatusPill({ doc, access }: StatusPillProps): ReactElement {
  const status = useStatus(doc)
  const { kind, text } = summarize(status, access)
  const client = useClient()
  const title = access.role === 'none' ? 'You have no access to this list.' : explained[kind]
  const looks = { className: `status is-${kind}`, title }
  const content = (
    <>
      <span className="status-dot" aria-hidden="true" />
      {text}
    </>
  )
  return (
    // Busy while the device still writes an edit: closing the page now would lose it.
    <span role="status" aria-busy={status.durable > 0}>
      {kind === 'off' && access.role !== 'none' ? (
        <button type="button" {...looks} onClick={() => client?.connectNow()}>
          {content}
        </button>
      ) : (
        <span {...looks}>{content}</span>
      )}
    </span>
  )
}
