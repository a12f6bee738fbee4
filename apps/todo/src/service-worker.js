/**
 * Lets the app start without its server: all files of a version are fetched once and then served from the cache.
 * Documents are in IndexedDB and do not pass through here. The build inserts the names of the files.
 */
const CACHE = `app-${'PAGE'}-${'BUILD'}`
/** @type {readonly string[]} */
const files = FILES
/** @type {readonly string[]} */
const pages = PAGES
/** @type {any} */
const worker = self

worker.addEventListener('install', (event) => {
  event.waitUntil(
    caches.open(CACHE).then((cache) => cache.addAll(files.map((file) => new Request(file, { cache: 'no-cache' })))),
  )
})

worker.addEventListener('activate', (event) => {
  event.waitUntil(
    (async () => {
      const own = `app-${'PAGE'}-`
      for (const name of await caches.keys()) {
        // The first versions had a name without the page.
        const isOld = name.startsWith(own) || (/^app-[0-9a-f]+$/.test(name) && 'PAGE' === '/')
        if (isOld && name !== CACHE) await caches.delete(name)
      }
      await worker.clients.claim()
    })(),
  )
})

// The user has chosen to load the new version.
worker.addEventListener('message', (event) => {
  if (event.data === 'take over') worker.skipWaiting()
})

worker.addEventListener('fetch', (event) => {
  const { request } = event
  const { origin, pathname } = new URL(request.url)
  if (request.method !== 'GET' || origin !== location.origin) return
  // All lists have the same page.
  const isPage =
    request.mode === 'navigate' && (pathname === 'PAGE' || pages.some((prefix) => pathname.startsWith(prefix)))
  if (!isPage && !files.includes(pathname)) return
  event.respondWith(
    caches
      .open(CACHE)
      .then((cache) => cache.match(isPage ? 'PAGE' : pathname))
      .then((kept) => kept ?? fetch(request)),
  )
})
