/** A real OpenID provider on loopback, with pages to sign in under any name. */
import { randomBytes } from 'node:crypto'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import Provider from 'oidc-provider'
import { onTestFinished, vi } from 'vitest'

const RESOURCE = 'https://sync.example/'
const TOKEN_S = 3_600

/**
 * Issues access tokens for the audience `joinery`, which name the tenant `acme`. Resolves to its address, which is the
 * issuer.
 */
export async function startProvider(redirectUri: string): Promise<string> {
  // It warns of each default that is not for production.
  for (const level of ['info', 'warn'] as const) vi.spyOn(console, level).mockImplementation(() => {})
  const server = createServer()
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve))
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`
  const client = { client_id: 'app', redirect_uris: [redirectUri], token_endpoint_auth_method: 'none' } as const
  const provider = new Provider(url, {
    clients: [
      {
        ...client,
        grant_types: ['authorization_code', 'refresh_token'],
        application_type: redirectUri.startsWith('http:') ? 'native' : 'web',
      },
    ],
    clientBasedCORS: () => true,
    cookies: { keys: [randomBytes(16).toString('hex')] },
    extraTokenClaims: () => ({ tenant: 'acme', groups: ['design'] }),
    issueRefreshToken: () => true,
    ttl: { AccessToken: () => TOKEN_S },
    features: {
      devInteractions: { enabled: true },
      resourceIndicators: {
        enabled: true,
        defaultResource: () => RESOURCE,
        useGrantedResource: () => true,
        getResourceServerInfo: () => ({
          scope: '',
          audience: 'joinery',
          accessTokenFormat: 'jwt',
          jwt: { sign: { alg: 'RS256' } },
        }),
      },
    },
  })
  // Its pages would load a font from the internet.
  server.on('request', (_, response) => response.setHeader('Content-Security-Policy', "style-src 'unsafe-inline'"))
  server.on('request', provider.callback())
  onTestFinished(() => {
    server.closeAllConnections()
    return new Promise<void>((resolve) => void server.close(() => resolve()))
  })
  return url
}
