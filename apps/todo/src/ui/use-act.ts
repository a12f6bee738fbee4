import type { LiveDoc } from '@joinery/client'
import { useCallback, useRef } from 'react'
import { userId } from '../device.ts'
import type { ListRoot } from '../model/items.ts'
import { isKnown, join } from '../model/people.ts'
import type { ListFields, Person } from '../model/schema.ts'
import { useToast } from './toast.tsx'

export type Act = (change: (root: ListRoot) => void, how?: 'typing') => void

/**
 * Changes the list as one step that can be undone, or as part of the current typing. The first change makes the user a
 * member. Shows a message if the change fails.
 */
export function useAct(doc: LiveDoc<ListFields>, me: Person): Act {
  const say = useToast()
  const latest = useRef(me)
  latest.current = me
  return useCallback(
    (change, how) => {
      try {
        if (how !== 'typing') doc.undo.stopGrouping()
        doc.change((root) => {
          // Before the change, which may be to leave the list.
          if (!isKnown(root, userId, latest.current)) join(root, userId, latest.current)
          change(root)
        })
        if (how !== 'typing') doc.undo.stopGrouping()
      } catch (error) {
        say({ text: `This did not work: ${(error as Error).message}` })
      }
    },
    [doc, say],
  )
}
