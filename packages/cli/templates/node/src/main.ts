/** A list that is open in several terminals at once. */
import { createInterface } from 'node:readline'
import { createClient } from 'joinery/client'
import { sqliteStore } from 'joinery/storage/sqlite'
import { addItem, itemOf, itemsOf, removeItem, schema } from './list.ts'
import { describeStatus } from './status.ts'

const me = process.argv[2] ?? 'someone'

const client = createClient({
  url: process.env.JOINERY_URL ?? 'http://127.0.0.1:8080',
  tenant: 'my-app',
  nodeId: me,
  // Each user has a local copy, which also works offline.
  storage: sqliteStore({ path: `.joinery/${me}.sqlite` }),
})
const doc = client.open('list', schema)
await doc.ready
doc.presence.set(me)

const terminal = createInterface({ input: process.stdin, output: process.stdout })

function show(): void {
  const others = [...doc.presence.others.values()].map(({ state }) => state)
  const items = itemsOf(doc.root).map(({ name, done }, index) => `${index + 1} [${done ? 'x' : ' '}] ${name}`)
  console.clear()
  console.log(`${[`${me} (you)`, ...others].join(', ')} | ${describeStatus(doc.status)}\n`)
  console.log(items.length === 0 ? 'Nothing here yet.' : items.join('\n'))
  console.log('\n"milk" adds milk, "1" checks item 1, "-1" removes it, Ctrl-C quits.')
  terminal.prompt(true)
}

function enter(line: string): void {
  const number = Number(line)
  const item = itemsOf(doc.root)[Math.abs(number) - 1]
  doc.change((list) => {
    if (item === undefined) addItem(list, line)
    else if (number < 0) removeItem(list, item.id)
    else itemOf(list, item.id)?.done.set(!item.done)
  })
}

terminal.on('line', (line) => (line.trim() === '' ? show() : enter(line.trim())))
terminal.on('close', () => client.close())
doc.subscribe(show)
doc.onStatus(show)
doc.presence.subscribe(show)
show()
