/** Pages that are encrypted from end to end. */
import './private.css'
import type { Client } from '@joinery/client'
import { openEncryption } from '@joinery/client/encrypted'
import { openClient } from '../device.ts'
import { PRIVATE } from '../model.ts'
import { PrivateList } from './private-list.tsx'
import { PrivatePage } from './private-page.tsx'

function encrypt(client: Client): void {
  openEncryption(client, { documents: PRIVATE })
}

export const privatePages = { openClient: () => openClient(encrypt), PrivateList, PrivatePage }
