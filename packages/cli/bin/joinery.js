#!/usr/bin/env node
// This file exists before anything is built, so that npm links the command when it installs. An old Node must be able
// to print the warning, so the file has no static import, which would be loaded first.
if (Number.parseInt(process.versions.node, 10) < 26) {
  console.error(`Joinery needs Node 26 or later, and may fail on ${process.versions.node}.`)
}
void import('../dist/main.js')
