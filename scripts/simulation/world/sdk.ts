/** What a page imports. */
import * as client from '@joinery/client'
import * as browser from '@joinery/client/browser'
import * as early from '@joinery/client/early'
import * as encrypted from '@joinery/client/encrypted'
import * as files from '@joinery/client/files'
import * as lazy from '@joinery/client/lazy'
import * as webrtc from '@joinery/client/webrtc'
import * as core from '@joinery/core'

export const sdk = { core, client, browser, early, encrypted, files, lazy, webrtc }

export type Sdk = typeof sdk
