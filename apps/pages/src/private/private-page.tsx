/** A private page, or what keeps it closed. */
import type { DocumentEncryption } from '@joinery/client/encrypted'
import type { ReactElement } from 'react'
import { PRIVATE } from '../model.ts'
import { usePage } from '../sharing/use-page.ts'
import { useOutline } from '../tree/use-outline.ts'
import { Notice } from '../ui/notice.tsx'
import { SharedPage } from '../ui/shared-page.tsx'
import { Keys } from './keys.tsx'
import { MembersButton } from './members.tsx'
import { TaskButton } from './task.tsx'
import { nameOf, useEncryption } from './use-encryption.ts'

interface StateProps {
  readonly encryption: DocumentEncryption
}

export function PrivatePage({ id }: { readonly id: string }): ReactElement {
  const doc = usePage(id)
  const encryption = useEncryption(doc)
  const { outline } = useOutline(PRIVATE)
  switch (encryption.status.state) {
    case 'loading':
    case 'ready':
    case 'no-access':
      return (
        <>
          <Warnings encryption={encryption} />
          <SharedPage id={id} outline={outline} shareButton={<MembersButton doc={doc} />} />
        </>
      )
    case 'locked':
      return (
        <Notice heading="This device is locked">
          <Keys />
        </Notice>
      )
    case 'invited':
    case 'conflict':
      return encryption.status.state === 'invited' && encryption.status.takenOverBy ? (
        <Takeover encryption={encryption} />
      ) : (
        <Invitation encryption={encryption} />
      )
    case 'waiting-for-key':
      return (
        <Notice heading="Waiting for the key">
          <p>The page opens when an owner shares it with you.</p>
        </Notice>
      )
    case 'forked':
      return (
        <Notice heading="The list of members has two versions">
          <p>Continue only if the server was restored from a backup. Then check who has access.</p>
          <TaskButton label="Continue" task={encryption.resolveFork} />
        </Notice>
      )
    default:
      return (
        <Notice heading="This page cannot be opened">
          <p>The reason: {doc.access.reason}.</p>
        </Notice>
      )
  }
}

function Invitation({ encryption }: StateProps): ReactElement {
  const { state, invitedBy, members } = encryption.status
  return (
    <Notice heading={`${nameOf(invitedBy?.who ?? '')} has shared a private page with you`}>
      {invitedBy ? (
        <p>
          To be sure who it is, ask them for the fingerprint under “Your keys”.{' '}
          <code className="key-code">{invitedBy.fingerprint}</code>
        </p>
      ) : (
        <p>The sender cannot be verified.</p>
      )}
      <p>Members: {members.map(({ who }) => nameOf(who)).join(', ')}.</p>
      {state === 'conflict' ? (
        <>
          <p>You have edits on this page that its members cannot read yet.</p>
          <TaskButton label="Accept and share my edits" task={() => encryption.accept({ privateEdits: 'share' })} />
          <TaskButton label="Accept and delete my edits" task={() => encryption.accept({ privateEdits: 'discard' })} />
        </>
      ) : (
        <TaskButton label="Accept" task={() => encryption.accept()} />
      )}
    </Notice>
  )
}

function Takeover({ encryption }: StateProps): ReactElement {
  const { takenOverBy, members } = encryption.status
  return (
    <Notice heading={`${nameOf(takenOverBy?.who ?? '')} has taken over this page`}>
      <p>Continue only if you know that its owners have lost their keys or have left.</p>
      <p>Members: {members.map(({ who }) => nameOf(who)).join(', ')}.</p>
      <TaskButton label="Accept the new owner" task={() => encryption.accept({ takeover: true })} />
    </Notice>
  )
}

function Warnings({ encryption }: StateProps): ReactElement | null {
  const { state, members, waiting, ungranted, problems, error } = encryption.status
  const changed = members.filter(({ identityChanged }) => identityChanged)
  const warnings = [
    ...changed.map(({ who }) => `${nameOf(who)} has new keys. Open “Share” to compare the fingerprint.`),
    ...waiting.map(({ who }) => `${nameOf(who)} is waiting for access. Open “Share” to give it.`),
    ...ungranted.map(({ who }) => `${nameOf(who)} has the key, but has lost a role. Open “Share” to decide.`),
    ...problems.map(({ message }) => `This page may be incomplete: ${message}.`),
    ...(error ? [`The keys of this page could not be checked: ${error.message}.`] : []),
  ]
  if (state !== 'ready' || warnings.length === 0) return null
  return (
    <div className="banner" role="alert">
      {warnings.map((text) => (
        <p key={text}>{text}</p>
      ))}
    </div>
  )
}
