/** The index of the reference. Its groups and descriptions are those of docs/reference/imports.md. */
import { readFileSync } from 'node:fs'
import { fileOf } from './names.mjs'

const INTRODUCTION = `# API reference

One page for each [entry point](../imports.md), generated from the published type declarations. Inherited members are listed once, under the base type.

| To look up | Start at |
|---|---|
| a client and its options | [\`createClient\`](client.md#createclient), [\`ClientOptions\`](client.md#interface-clientoptions) |
| an open document | [\`OpenDoc\`](client.md#interface-opendoc), and its base [\`LiveDoc\`](client.md#interface-livedoc) |
| a schema, or a document without a client | [\`defineSchema\`](joinery.md#defineschema), [\`SchemaDoc\`](joinery.md#class-schemadoc) |
| the methods of a field | [text](types-text.md), [rich text](joinery.md#class-richtext), [list](types-rga.md), [map](types-or-map.md), [set](types-or-set.md), [tree](types-tree.md), [counter](types-pn-counter.md), [register](types-lww-register.md) |
| an embedded server | [\`createSyncServer\`](server.md#createsyncserver), [\`SyncServerOptions\`](server.md#interface-syncserveroptions) |`

/** @param {string[]} specifiers the entry points that have a page */
export function indexPage(specifiers) {
  const imports = readFileSync(new URL('../../docs/reference/imports.md', import.meta.url), 'utf8')
  const groups = imports
    .split(/^(?=## )/m)
    .filter((section) => section.includes('| Import |'))
    .join('')
    .replace(/]\((?!https?:)/g, '](../')
    .replace(/`([\w/-]+)`/g, (code, name) => (specifiers.includes(name) ? `[${code}](${fileOf(name)})` : code))
  return `${INTRODUCTION}\n\n${groups.trim()}`
}
