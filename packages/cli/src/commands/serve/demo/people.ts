/**
 * `joinery serve --demo-people`: demo users who sign in to the sample application by picking a name. The server signs
 * their tokens with a per-process secret. Real applications use a sign-in service instead.
 */
import { createHmac } from 'node:crypto'
import type { DocumentService, KeyRing, TokenOptions } from '@joinery/server'
import type { Store } from '@joinery/sync'
import { movePageTree } from '../../../migrations/demo-page-tree.ts'
import type { Environment } from '../../../process/environment.ts'
import { seedDemo } from './demo.ts'
import { demoList } from './list.ts'

const people = [
  { id: 'ann', name: 'Ann', colour: 0 },
  { id: 'ben', name: 'Ben', colour: 3 },
  { id: 'cleo', name: 'Cleo', colour: 5 },
  { id: 'dani', name: 'Dani', colour: 6 },
] as const

/** The demo users' tenant. It is separate from the public demo tenant, whose lists anybody with a link can open. */
const TENANT = 'people'
const ISSUER = 'joinery demo'
/** Token lifetime. Kept short so that the demo also shows token renewal. */
const LIFE_S = 600

type Rule = Parameters<NonNullable<DocumentService['rules']>['setRule']>[1]

/** The documents that all demo users can edit: the sample list, the default pages and the map. */
const common = [demoList, 'page-welcome', 'page-ideas', 'map-shared']

/** Each user owns the lists, pages and maps whose ids are prefixed with that user's id. */
const rules: readonly Rule[] = [
  ...common.map((documents): Rule => ({ documents, who: '*', role: 'writer' })),
  ...people.flatMap(({ id }): Rule[] =>
    [`${id}-*`, `page-${id}-*`, `private-${id}-*`, `map-${id}-*`].map((documents) => ({
      documents,
      who: `user:${id}`,
      role: 'owner',
    })),
  ),
  // Commenters may also write the member fields, so that they appear among the list's participants.
  {
    documents: '*',
    who: '*',
    role: 'none',
    fields: { comments: 'commenter', members: 'commenter', people: 'commenter' },
  },
]

export interface DemoPeople {
  readonly tokens: TokenOptions
  /** Creates the demo users' sample list (only once) and any missing rules. */
  seed(service: DocumentService, store: Store): Promise<void>
  /** Returns the demo users, each with a fresh token. Empty if the store has API keys, and so may hold real data. */
  list(keys: Pick<KeyRing, 'required'>): readonly object[]
}

export function demoPeople({ random, nowMs }: Pick<Environment, 'random' | 'nowMs'>): DemoPeople {
  const secret = random(32)
  return {
    tokens: { secret, issuer: ISSUER, audience: ISSUER, optional: true },
    async seed(service, store) {
      const caller = { tenant: TENANT, node: 'joinery' }
      await seedDemo(service, store, TENANT)
      await movePageTree(service, store, TENANT)
      const known = (await service.rules?.rules(caller)) ?? []
      const isKnown = (rule: Rule) =>
        known.some(({ documents, who }) => documents === rule.documents && who === rule.who)
      for (const rule of rules) if (!isKnown(rule)) await service.rules?.setRule(caller, rule)
    },
    list(keys) {
      if (keys.required()) return []
      const now = Math.floor(nowMs() / 1000)
      return people.map((person) => ({
        ...person,
        token: sign({ iss: ISSUER, aud: ISSUER, sub: person.id, tenant: TENANT, iat: now, exp: now + LIFE_S }, secret),
      }))
    },
  }
}

/** Signs the claims as an HS256 JSON Web Token. */
function sign(claims: object, secret: Uint8Array): string {
  const part = (value: object): string => Buffer.from(JSON.stringify(value)).toString('base64url')
  const signed = `${part({ alg: 'HS256' })}.${part(claims)}`
  return `${signed}.${createHmac('sha256', secret).update(signed).digest('base64url')}`
}
