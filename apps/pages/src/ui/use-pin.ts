/** Whether a page and its pictures are always kept on this device. */
import { keepOffline } from '@joinery/client/offline'
import { useClient } from '@joinery/client/react'
import { useEffect, useState } from 'react'
import { useToast } from '../../../todo/src/ui/toast.tsx'

export function usePin(document: string): { readonly isPinned: boolean; readonly toggle: () => void } {
  const client = useClient()
  const say = useToast()
  const [isPinned, setPinned] = useState(false)
  const offline = client && keepOffline(client)
  useEffect(() => {
    offline?.availability(document).then(
      (found) => setPinned(found.isPinned),
      (error: unknown) => console.warn(`cannot read the pin of ${document}`, error),
    )
  }, [offline, document])
  const toggle = (): void => {
    offline?.[isPinned ? 'unpin' : 'pin'](document).then(
      () => setPinned(!isPinned),
      (error: Error) => say({ text: `The setting was not saved: ${error.message}` }),
    )
  }
  return { isPinned, toggle }
}
