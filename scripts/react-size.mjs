/**
 * What the React hooks add to an application that has React and the client SDK: its bundle with them, less the one
 * without. Fails above the limit.
 */
import { firstLoad } from './first-load.mjs'

const LIMIT_BYTES = 7500
const application = `
  import * as React from 'react'
  import { createRoot } from 'react-dom/client'
  import { createClient } from './packages/client/dist/index.js'
  import { defineSchema, text } from './packages/core/dist/index.js'
  export { React, createRoot, createClient, defineSchema, text }
`

const hooks = await firstLoad(`${application} export * from './packages/client/dist/react.js'`)
const bytes = hooks - (await firstLoad(application))
console.log(`  React hooks, beside React and the client SDK\n  Size limit: ${LIMIT_BYTES} B\n  Size:       ${bytes} B`)
process.exitCode = bytes > LIMIT_BYTES ? 1 : 0
