/**
 * Who uses this page, if the server has people (`joinery serve --demo-people`). Each tab can have another person, so
 * that one can try sharing alone.
 */
import type { Person } from './model/schema.ts'

export interface Account extends Person {
  readonly id: string
}

interface SignedIn extends Account {
  readonly token: string
}

const KEY = 'person'
/** The server has just sent the page, so it answers, but may be busy. */
const WAIT_MS = 15_000
/** Later the page comes from its cache, and must not wait for a server that is out of reach. */
const WAIT_AGAIN_MS = 3000

/** The choice in a storage: null to go on as on a server without people, undefined without a choice. */
function chosenIn(storage: 'sessionStorage' | 'localStorage'): Account | null | undefined {
  try {
    const text = window[storage].getItem(KEY)
    return text === null ? undefined : (JSON.parse(text) as Account | null)
  } catch {
    // A browser that denies storage could not remember an answer.
    return null
  }
}

const chosen = chosenIn('sessionStorage')

export const account: Account | undefined = chosen ?? undefined

/** Signs in a person, or nobody on a server without people, and reloads the page. */
export function signIn(person: Account | null): Promise<never> {
  const text = JSON.stringify(person && { id: person.id, name: person.name, colour: person.colour })
  sessionStorage.setItem(KEY, text)
  localStorage.setItem(KEY, text)
  return reload()
}

/** Loads the page again, which then asks who uses it. */
export function signOut(): Promise<never> {
  sessionStorage.removeItem(KEY)
  return reload()
}

function reload(): Promise<never> {
  location.reload()
  return new Promise(() => {})
}

/** The people of the server with fresh tokens; none on a server without people. */
export async function readPeople(waitMs = WAIT_MS): Promise<readonly SignedIn[]> {
  const answer = await fetch('/people.json', { signal: AbortSignal.timeout(waitMs) })
  return answer.ok ? ((await answer.json()) as readonly SignedIn[]) : []
}

/** Whom the user can choose from before the application starts. */
export async function peopleToAsk(): Promise<readonly Account[]> {
  if (chosen !== undefined) return []
  const last = chosenIn('localStorage')
  try {
    const people = await readPeople(last === undefined ? WAIT_MS : WAIT_AGAIN_MS)
    if (people.length === 0) localStorage.setItem(KEY, 'null')
    return people
  } catch {
    // Without the server, the last one goes on.
    return last ? signIn(last) : []
  }
}

/** A token of the person who uses this page. */
export async function readToken(): Promise<string> {
  const me = (await readPeople()).find(({ id }) => id === account?.id)
  // The server was started again without people.
  return me?.token ?? signOut()
}
