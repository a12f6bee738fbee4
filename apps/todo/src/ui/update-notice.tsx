/** Registers the service worker, and offers to load a new version of the app. */
import { useEffect } from 'react'
import { useToast } from './toast.tsx'

/** @param worker the address of the service worker. */
export function UpdateNotice({ worker }: { readonly worker: string }): null {
  const say = useToast()
  useEffect(() => {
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
  }, [say, worker])
  return null
}
