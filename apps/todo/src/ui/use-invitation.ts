import { useClient } from '@joinery/client/react'
import { useEffect, useState } from 'react'
import { account } from '../account.ts'
import { acceptLink, reasonOf } from '../sharing.ts'

interface Invitation {
  /** What it is for cannot be opened before it is over. */
  readonly isPending: boolean
  readonly problem: string | undefined
}

/** Accepts the invitation in the address of the page. */
export function useInvitation(): Invitation {
  const client = useClient()
  const [isPending, setPending] = useState(() => account !== undefined && location.hash.startsWith('#invitation='))
  const [problem, setProblem] = useState<string>()
  useEffect(() => {
    if (!isPending || client === undefined) return
    acceptLink(client)
      .catch((error: Error) => setProblem(reasonOf(error)))
      .finally(() => setPending(false))
  }, [client, isPending])
  return { isPending, problem }
}
