interface Offer {
  readonly text: string
  readonly action: { readonly label: string; readonly run: () => void }
}

/** Registers the service worker at an address, and offers to load each new version of the app. */
export function registerWorker(worker: string, say: (offer: Offer) => void): void {
  if (!import.meta.env.PROD || !('serviceWorker' in navigator)) return
  const container = navigator.serviceWorker
  const offer = (next: ServiceWorker) => {
    const run = () => {
      container.addEventListener('controllerchange', () => location.reload(), { once: true })
      next.postMessage('take over')
    }
    say({ text: 'A new version is available.', action: { label: 'Reload', run } })
  }
  const watch = (registration: ServiceWorkerRegistration) => {
    // In WebKit, the first worker is already active when it reports that it is installed. Only a new version is
    // waiting.
    const look = (next: ServiceWorker | null) => {
      const { active, waiting } = registration
      if (next && next === waiting && active && active !== next) offer(next)
    }
    look(registration.waiting)
    registration.addEventListener('updatefound', () => {
      const next = registration.installing
      next?.addEventListener('statechange', () => look(next))
    })
  }
  container.register(worker).then(watch, (error: unknown) => console.warn('the app will not work offline', error))
}
