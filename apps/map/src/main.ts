import 'leaflet/dist/leaflet.css'
import '../../todo/src/styles/base.css'
import './styles/frame.css'
import './styles/map.css'
import './styles/panel.css'
import { createClient } from '@joinery/client'
import { peopleToAsk, signIn } from '../../todo/src/account.ts'
import { clientOptions, nodeIdFor } from '../../todo/src/client-options.ts'
import { registerWorker } from '../../todo/src/register-worker.ts'
import { showApp } from './app.ts'
import { Editor } from './editor.ts'
import { schema } from './model/schema.ts'
import { ask } from './ui/ask.ts'
import { notify, showError } from './ui/notice.ts'

async function start(): Promise<void> {
  const people = await peopleToAsk()
  if (people.length > 0) {
    const text = 'These are demo users without passwords. Open a second tab as someone else to edit together.'
    const answer = await ask(
      'Who are you?',
      text,
      people.map(({ name }) => name),
      'Continue as a guest',
    )
    return signIn(people.find(({ name }) => name === answer) ?? null)
  }
  const client = createClient(clientOptions('map', await nodeIdFor('map')))
  const doc = client.open(`map-${new URLSearchParams(location.search).get('name') || 'shared'}`, schema)
  await doc.ready
  showApp(new Editor(doc))
}

// Whatever fails, such as an invalid edit or a full disk, the user is told.
addEventListener('error', ({ error }) => error && showError(error))
addEventListener('unhandledrejection', ({ reason }) => showError(reason))
registerWorker('/map/sw.js', notify)
await start()
