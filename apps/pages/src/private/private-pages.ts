/** Pages that are encrypted from end to end. */
import './private.css'
import type { Client } from '@joinery/client'
import { openEncryption } from '@joinery/client/encrypted'
import { openClient } from '../device.ts'
import { PRIVATE } from '../model.ts'
import { PrivateList } from './private-list.tsx'
import { PrivatePage } from './private-page.tsx'

function encrypt(client: Client): void {
  const today = new Date().toLocaleString('en', { dateStyle: 'medium', timeStyle: 'short' })
  openEncryption(client, { documents: PRIVATE, deviceName: `Browser added ${today}` })
}

export const privatePages = { openClient: () => openClient(encrypt), PrivateList, PrivatePage }
