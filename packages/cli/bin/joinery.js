#!/usr/bin/env node
// There before anything is built, so that npm links the command when it installs. Old Nodes have to read this file to
// say that they are too old: it has no static import, which would be loaded first, and no syntax that they lack.
const [major, minor] = process.versions.node.split('.').map(Number)
if (major > 20 || (major === 20 && minor >= 19)) void import('../dist/main.js')
else {
  console.error(`Joinery needs Node 20.19 or later; this is ${process.versions.node}.`)
  process.exitCode = 1
}
