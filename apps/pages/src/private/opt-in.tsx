/** Private pages load their code, and create keys, only once a person has turned them on in this browser. */
import type { Client } from '@joinery/client'
import { type ReactElement, use } from 'react'
import { account } from '../../../todo/src/account.ts'
import { settings } from '../../../todo/src/settings.ts'
import { openClient } from '../device.ts'
import type { AppProps } from '../ui/app.tsx'
import { Notice } from '../ui/notice.tsx'

const SETTING = `private pages ${account?.id}`
const isPossible = account !== undefined && isSecureContext
const loading = isPossible && settings.get(SETTING) === 'on' ? import('./private-pages.ts') : undefined

export function usePrivatePages(): AppProps & { readonly openClient: () => Client } {
  return loading ? use(loading).privatePages : { openClient, PrivateList: Offer, PrivatePage: ClosedPage }
}

/** Reloads, because encryption starts with the client. */
function turnOn(): void {
  settings.set(SETTING, 'on')
  location.reload()
}

function Offer(): ReactElement | null {
  if (account === undefined) return null
  if (!isPossible) return <p className="none">Private pages need HTTPS or localhost.</p>
  return (
    <button type="button" className="new" onClick={turnOn}>
      Turn on private pages
    </button>
  )
}

function ClosedPage(): ReactElement {
  return (
    <Notice heading="This page is private">
      {isPossible ? <Offer /> : <p>To open it, sign in over HTTPS or on localhost.</p>}
    </Notice>
  )
}
