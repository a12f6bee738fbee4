/** Who may do what in a document. Owners give roles, take them back, and invite people by a link. */
import type { Client, OpenDoc } from '@joinery/client'
import { useClient } from '@joinery/client/react'
import { type ReactElement, type ReactNode, useCallback, useEffect, useState } from 'react'
import { type Account, account, readPeople } from '../account.ts'
import { EVERYBODY, giveRole, invite, reasonOf, roleNames, rolesIn, type SharedRole, sharedRoles } from '../sharing.ts'
import { Avatar } from './avatar.tsx'
import { Dialog } from './dialog.tsx'
import { ShareLink } from './share-dialog.tsx'

interface RolesDialogProps {
  readonly doc: Pick<OpenDoc, 'id' | 'status' | 'saved'>
  /** Documents whose roles follow those of the first one. */
  readonly below?: readonly string[]
  readonly thing: 'list' | 'page'
  readonly name: string
  /** What the user may do in it; `everybody` where all may edit, which nobody can change. */
  readonly role: OpenDoc['access']['role'] | 'everybody'
  readonly onClose: () => void
  /** What people should know before they share it. */
  readonly children?: ReactNode
}

interface Shared {
  readonly people: readonly Account[]
  readonly roles: Readonly<Record<string, SharedRole>>
}

const everybody = { id: EVERYBODY, name: 'Everybody here' }
const offered = sharedRoles.slice(0, -1)

export function RolesDialog({ doc, below = [], thing, name, role, onClose, children }: RolesDialogProps): ReactElement {
  // The dialog is never rendered on a server.
  const client = useClient() as Client
  const [shared, setShared] = useState<Shared>()
  const [note, setNote] = useState('')
  const isOwner = role === 'owner'
  const run = useCallback(async (task: () => Promise<string>) => {
    try {
      setNote(await task())
    } catch (error) {
      setNote(`This did not work: ${reasonOf(error as Error)}.`)
    }
  }, [])
  const load = useCallback(async () => {
    // The server knows a document from its first change on.
    if (doc.status.pending > 0 && doc.status.connection !== 'offline') await doc.saved()
    const [people, roles] = await Promise.all([readPeople(), rolesIn(client, doc.id)])
    setShared({ people, roles })
    return ''
  }, [client, doc])
  const hasRoles = role !== 'everybody'
  useEffect(() => {
    if (hasRoles) void run(load)
  }, [hasRoles, run, load])
  const documents = [doc.id, ...below]
  const give = (person: Pick<Account, 'id' | 'name'>, given: SharedRole | 'none') =>
    run(async () => {
      await Promise.all(documents.map((document) => giveRole(client, document, person.id, given)))
      await load()
      return `${person.name}: ${roleNames[given].toLowerCase()}`
    })
  const copyInvitation = (given: SharedRole) =>
    run(async () => {
      const link = await invite(client, documents, given)
      await navigator.clipboard.writeText(link)
      return 'Copied. The first person who opens the link gets in.'
    })
  const roleOf = (id: string) => shared?.roles[id] ?? 'none'
  const others = shared?.people.filter(({ id }) => id !== account?.id) ?? []
  return (
    <Dialog title={name === '' ? `Share this ${thing}` : `Share “${name}”`} onClose={onClose}>
      {role === 'everybody' ? (
        <>
          <p>Everybody here can edit this {thing}. Send the link, or open it in a new tab as another person.</p>
          <ShareLink thing={thing} name={name} />
          <p>To decide who can read, comment or edit, create your own with “New {thing}” and share that.</p>
        </>
      ) : (
        <ul className="roles">
          {others.map((person) => (
            <li key={person.id}>
              <Avatar person={person} />
              <span>{person.name}</span>
              <RoleChoice
                label={`Role of ${person.name}`}
                role={roleOf(person.id)}
                roles={sharedRoles}
                none={roleOf(EVERYBODY) === 'none' ? roleNames.none : 'Like everybody'}
                isOff={!isOwner}
                onRole={(given) => void give(person, given)}
              />
            </li>
          ))}
          {shared && (
            <li>
              <span className="avatar is-away" aria-hidden="true">
                {EVERYBODY}
              </span>
              <span>{everybody.name}</span>
              <RoleChoice
                label="Role of everybody here"
                role={roleOf(EVERYBODY)}
                roles={offered}
                none={roleNames.none}
                isOff={!isOwner}
                onRole={(given) => void give(everybody, given)}
              />
            </li>
          )}
        </ul>
      )}
      {isOwner && <Invitation onCopy={copyInvitation} />}
      {!isOwner && role !== 'everybody' && <p>Only owners of the {thing} can change this.</p>}
      {children}
      <p className="hint" role="status">
        {note}
      </p>
    </Dialog>
  )
}

interface RoleChoiceProps<Role> {
  readonly label: string
  readonly role: Role | 'none'
  readonly roles: readonly Role[]
  /** What it means to have none. */
  readonly none: string
  readonly isOff: boolean
  readonly onRole: (role: Role | 'none') => void
}

export function RoleChoice<Role extends SharedRole>({
  label,
  role,
  roles,
  none,
  isOff,
  onRole,
}: RoleChoiceProps<Role>): ReactElement {
  return (
    <select
      aria-label={label}
      value={role}
      disabled={isOff}
      onChange={(event) => onRole(event.target.value as Role | 'none')}
    >
      <option value="none">{none}</option>
      {roles.map((each) => (
        <option key={each} value={each}>
          {roleNames[each]}
        </option>
      ))}
    </select>
  )
}

function Invitation({ onCopy }: { readonly onCopy: (role: SharedRole) => Promise<void> }): ReactElement {
  const [role, setRole] = useState<SharedRole>('writer')
  return (
    <>
      <p>The first person who opens the link gets access:</p>
      <div className="share">
        <select
          aria-label="Role of the invitation"
          value={role}
          onChange={(event) => setRole(event.target.value as SharedRole)}
        >
          {offered.map((each) => (
            <option key={each} value={each}>
              {roleNames[each]}
            </option>
          ))}
        </select>
        <button type="button" className="primary" onClick={() => void onCopy(role)}>
          Copy invitation link
        </button>
      </div>
    </>
  )
}
