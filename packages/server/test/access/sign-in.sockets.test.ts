/** Sign-in through a real OpenID provider: from its login page to a document that two people share. */
import { createHash, randomBytes } from 'node:crypto'
import { defineSchema, list } from '@joinery/core'
import { expect, test } from 'vitest'
import { connectClient, startServer, until } from '../live/harness.ts'
import { startProvider } from './provider.ts'

const REDIRECT = 'https://app.example/signed-in'

/** A browser: keeps cookies, and follows redirects up to the page of the application. */
function browser(origin: string) {
  const cookies = new Map<string, string>()
  return async function open(target: string, form?: Readonly<Record<string, string>>): Promise<Response | URL> {
    const headers = { cookie: [...cookies].map((pair) => pair.join('=')).join('; ') }
    const posted = form && { method: 'POST', body: new URLSearchParams(form) }
    const answer = await fetch(new URL(target, origin), { ...posted, headers, redirect: 'manual' })
    for (const cookie of answer.headers.getSetCookie()) {
      const [, name = '', value = ''] = /^([^=]+)=([^;]*)/.exec(cookie) ?? []
      cookies.set(name, value)
    }
    const location = answer.headers.get('location')
    if (location === null) return answer
    return location.startsWith(REDIRECT) ? new URL(location) : open(location)
  }
}

/** Signs in with authorization code and PKCE, as an application does. */
async function signIn(provider: string, login: string): Promise<string> {
  const open = browser(provider)
  const verifier = randomBytes(32).toString('base64url')
  const asked = new URLSearchParams({
    client_id: 'app',
    response_type: 'code',
    scope: 'openid',
    redirect_uri: REDIRECT,
    code_challenge: createHash('sha256').update(verifier).digest('base64url'),
    code_challenge_method: 'S256',
  })
  let page = await open(`/auth?${asked}`)
  for (const form of [{ prompt: 'login', login, password: 'any' }, { prompt: 'consent' }]) {
    if (page instanceof URL) break
    const [, action = ''] = /action="([^"]+)"/.exec(await page.text()) ?? []
    page = await open(action, form)
  }
  const code = (page as URL).searchParams.get('code') ?? ''
  const body = {
    client_id: 'app',
    grant_type: 'authorization_code',
    code,
    code_verifier: verifier,
    redirect_uri: REDIRECT,
  }
  const answer = await fetch(`${provider}/token`, { method: 'POST', body: new URLSearchParams(body) })
  const { access_token: token } = (await answer.json()) as { readonly access_token: string }
  return token
}

test('two people sign in, and edit one document', async () => {
  const issuer = await startProvider(REDIRECT)
  const tokens = { jwks: `${issuer}/jwks`, issuer, audience: 'joinery' }
  const { wsUrl, store, service } = await startServer({ tokens })
  const schema = defineSchema({ items: list<string>() })
  const signedIn = async (name: string) => {
    const client = connectClient(wsUrl, `${name}-phone`, { credential: await signIn(issuer, name) })
    return client.follow('plan', schema)
  }
  const anna = await signedIn('anna')
  const plan = await anna.opened()
  plan.change(({ items }) => items.push('bread'))
  await anna.saved()
  await service.access!.set({ tenant: 'acme', node: 'app' }, 'plan', { who: 'user:ben', role: 'writer' })
  const seen = await (await signedIn('ben')).opened()
  expect(seen.root.items.toJSON()).toEqual(['bread'])
  seen.change(({ items }) => items.push('milk'))
  await until(() => plan.root.items.length === 2, 'anna sees what ben adds')
  const [entry] = await store.log({ tenant: 'acme', id: 'plan' }, { after: 0, limit: 1 })
  expect(JSON.parse(entry?.attributes ?? '')).toMatchObject({ node: 'anna-phone', subject: 'user:anna' })
})
