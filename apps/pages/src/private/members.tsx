/** Shares a private page, and takes it back. A key goes only to the fingerprint that is on the screen. */
import { type DocumentEncryption, type Encryption, EncryptionError, type MemberRole } from '@joinery/client/encrypted'
import { Lock } from 'lucide-react'
import { type ReactElement, useEffect, useState } from 'react'
import { type Account, account, readPeople } from '../../../todo/src/account.ts'
import { roleNames } from '../../../todo/src/sharing.ts'
import { Avatar } from '../../../todo/src/ui/avatar.tsx'
import { Dialog } from '../../../todo/src/ui/dialog.tsx'
import { RoleChoice } from '../../../todo/src/ui/roles-dialog.tsx'
import { useAccess } from '../../../todo/src/ui/use-access.ts'
import type { Page } from '../model.ts'
import { TaskButton, useTask } from './task.tsx'
import { nameOf, useEncryption, useKeys } from './use-encryption.ts'

interface Person extends Account {
  /** What the server shows now. Undefined if the person has no keys. */
  readonly fingerprint: string | undefined
}

const ROLES = ['reader', 'writer', 'owner'] as const

export function MembersButton({ doc }: { readonly doc: Page }): ReactElement {
  const [isOpen, setOpen] = useState(false)
  return (
    <>
      <button type="button" className="primary members-button" onClick={() => setOpen(true)}>
        <Lock size={14} /> Share
      </button>
      {isOpen && (
        <Dialog title="Share this private page" className="members" onClose={() => setOpen(false)}>
          <Members doc={doc} />
        </Dialog>
      )}
    </>
  )
}

function Members({ doc }: { readonly doc: Page }): ReactElement {
  const keys = useKeys()
  const encryption = useEncryption(doc)
  const [people, setPeople] = useState<readonly Person[]>([])
  const { run, outcome } = useTask()
  useEffect(() => run(async () => setPeople(await readOthers(keys))), [run, keys])
  const isOwner = useAccess(doc, 'body').role === 'owner'
  // The server supplies `people`, and could omit a member.
  const unlisted = encryption.status.members.filter(
    ({ who }) => ![account, ...people].some((each) => who === `user:${each?.id}`),
  )
  return (
    <>
      <p>
        The server cannot read this page. Before you share it, ask the person for the fingerprint under “Your keys”.
      </p>
      <ul className="roles">
        {people.map((person) => (
          <Member key={person.id} person={person} encryption={encryption} isOwner={isOwner} />
        ))}
      </ul>
      {unlisted.length > 0 && <p>Shared with {unlisted.map(({ who }) => nameOf(who)).join(', ')}.</p>}
      <p>
        {isOwner
          ? 'Pages below this one are shared separately. People whom you remove may keep what they have seen.'
          : 'Only owners of the page can change this.'}
      </p>
      {!isOwner && <TaskButton label="The owners are gone: take over" task={encryption.takeOver} />}
      {outcome}
    </>
  )
}

async function readOthers(keys: Encryption): Promise<Person[]> {
  const withFingerprint = async (person: Account): Promise<Person> => {
    const fingerprint = await keys.fingerprintOf(`user:${person.id}`).catch((error: unknown) => {
      if (error instanceof EncryptionError && error.code === 'ENCRYPTION_NO_IDENTITY') return undefined
      throw error
    })
    return { ...person, fingerprint }
  }
  return Promise.all((await readPeople()).filter(({ id }) => id !== account?.id).map(withFingerprint))
}

interface MemberProps {
  readonly person: Person
  readonly encryption: DocumentEncryption
  readonly isOwner: boolean
}

function Member({ person, encryption, isOwner }: MemberProps): ReactElement {
  const { run, isBusy, outcome } = useTask()
  const who = `user:${person.id}`
  const member = encryption.status.members.find((each) => each.who === who)
  const waiting = encryption.status.waiting.find((each) => each.who === who)
  const isUngranted = encryption.status.ungranted.some((each) => each.who === who)
  const wanted = waiting?.role ?? (isUngranted ? member?.role : undefined)
  const known = useKeys().knownFingerprintOf(who)
  const shown = member?.fingerprint ?? known ?? person.fingerprint
  const give = (role: MemberRole | 'none', fingerprint = shown ?? '') =>
    run(async () => {
      await (role === 'none' ? encryption.remove(who) : encryption.share(who, { role, fingerprint }))
      return `${person.name}: ${roleNames[role].toLowerCase()}`
    })
  return (
    <li>
      <Avatar person={person} />
      <span>
        {person.name} <small>{shown ? <code>{shown}</code> : 'Has not turned on private pages'}</small>
      </span>
      <RoleChoice
        label={`Role of ${person.name}`}
        role={member?.role ?? 'none'}
        roles={ROLES}
        none={roleNames.none}
        isOff={!isOwner || isBusy || shown === undefined}
        onRole={give}
      />
      {wanted && shown && (
        <div className="banner">
          {waiting ? `${person.name} is waiting for access.` : `${person.name} has lost a role on the server.`}
          <button type="button" disabled={isBusy} onClick={() => give(wanted)}>
            Confirm: {roleNames[wanted].toLowerCase()}
          </button>
        </div>
      )}
      {isOwner && person.fingerprint && person.fingerprint !== shown && (
        <div className="banner">
          {person.name} has new keys. Ask whether this is their fingerprint:
          <code>{person.fingerprint}</code>
          <button type="button" disabled={isBusy} onClick={() => give(member?.role ?? 'reader', person.fingerprint)}>
            It matches: share
          </button>
        </div>
      )}
      {outcome}
    </li>
  )
}
