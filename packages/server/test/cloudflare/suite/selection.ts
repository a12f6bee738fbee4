/** The test files that also run against a Durable Object, and their excluded cases. */

export const pathOf = (name: string): string => `packages/server/test/${name}.sockets.test.ts`

const STORE = 'passes its own store, file store or audit log to the server'
const INSIDE = 'calls or observes the service within the Node process'
const STOPS = 'closes the Node server'
const REVIEW = 'calls review(), which an object does not offer'
const WIRE = 'tests HTTP or WebSocket framing, which workerd implements'
const TENANTS = 'needs several tenants on one server'
const NO_SERVER = 'uses none of the replaced harnesses'
const TIMING = 'relies on sharing an event loop with the server'

/** Maps each file to its exclusions: a part of the full test name, and the reason. */
export const selection: Readonly<Record<string, Readonly<Record<string, string>>>> = {
  'access/sign-out': {
    'survives a restart': STORE,
    'makes clients connect again': INSIDE,
    'keeps no sign-outs': INSIDE,
    'a sign-out >': NO_SERVER,
  },
  'access/waiting-requests': { 'a write, a grant and an upload': STORE, 'its key is revoked while': NO_SERVER },
  'content/since': {},
  'http/conditions': { 'If-Match, empty': 'workerd drops the header before the Worker sees it' },
  'http/requests': {
    'no tenant': 'the URL names the tenant, so the header is optional',
    'headers > a control character': 'fetch refuses to send it',
    'an id comes back': 'expects a Location without /sync/TENANT',
    'bodies received at the same time': TIMING,
  },
  'http/rules': { 'kept in the store': STORE },
  'live/access': {},
  'live/client-tokens': {
    'a renewed token that is too long': "expects the header limit of Node's server",
  },
  'live/collections': { 'is reviewed on request': REVIEW },
  'live/compression': {},
  'live/device-user': {},
  'live/doors': {
    'tell of the next life': INSIDE,
    'a server that stops': STOPS,
    'a reader that does not read': INSIDE,
    'when the server stops': STOPS,
  },
  'live/history': { 'history was compacted': INSIDE },
  'live/hostile': {
    'pages of other sites': 'expects the flags and the host check of joinery serve',
    'another tenant sees nothing': TENANTS,
    'connections that misuse WebSocket': WIRE,
  },
  'live/http-link': {
    'come from pages that may connect': 'expects the flags of joinery serve',
    'leave room for others': NO_SERVER,
    unreadBytesMax: INSIDE,
    'of a tenant are its own': TENANTS,
    'a request that waited is forgotten': INSIDE,
    'when the server stops': STOPS,
    'the server lost this one': STOPS,
  },
  'live/invitations': { 'kept in the store': STORE },
  'live/limited-keys': {},
  'live/list-order': {},
  'live/list-own-edits': {},
  'live/list-pages': {},
  'live/list-stale-copies': {},
  'live/migrated-documents': {},
  'live/migrations': {},
  'live/own-edits': { 'a store that was set back': STORE },
  'live/people': {},
  'live/policy': {
    'taken back while a poll waits': INSIDE,
    'a server that stops': STOPS,
    'refuses for now: it': REVIEW,
    review: REVIEW,
  },
  'live/positions': {},
  'live/previews': {},
  'live/quotas': {
    'operators set limits': 'an object has no operator keys',
    'also after a restart': STORE,
    'stay within': STORE,
  },
  'live/recovery': { 'after a restart': STORE, 'counts what was brought back': INSIDE },
  'live/renewal': {},
  'live/same-incarnation': {},
  'live/seeds': {},
  'live/shared-documents': { 'is reviewed on request': REVIEW },
  'live/shares': {
    'streams and long polls': TIMING,
    'a flood of frames': TIMING,
    'connections, from their greeting': TENANTS,
    'batches announced and not sent': TENANTS,
  },
  'live/short-bundles': {},
  'live/sync': { 'the server is gone for a while': STOPS, 'a server that stops': STOPS, 'half-closes': WIRE },
  'permissions/invitation-makers': { 'earlier: true': STORE, 'an earlier invitation': STORE },
  'permissions/new-documents': {},
  'signalling/delivery': {
    'after a restart': STORE,
    'another tenant': TENANTS,
    'after a day': 'sets the clock of the Node process',
  },
}
