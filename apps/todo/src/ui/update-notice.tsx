/** Registers the service worker, and offers to load a new version of the app. */
import { useEffect } from 'react'
import { registerWorker } from '../register-worker.ts'
import { useToast } from './toast.tsx'

/** @param worker the address of the service worker. */
export function UpdateNotice({ worker }: { readonly worker: string }): null {
  const say = useToast()
  useEffect(() => {
    registerWorker(worker, say)
  }, [say, worker])
  return null
}
