/** Runs one subject in `workerd`. */
import { readFileSync } from 'node:fs'
import { startWorkerd } from '../../packages/test-servers/dist/workerd.js'
import { bundle } from './project.mjs'

const counted = (worker) => `
  import worker, { Main as Base } from '${worker}'
  import { countedObject, countedWorker } from './counted.mjs'
  export class Main extends countedObject(Base) {}
  export default countedWorker(worker)`

/** Adds `reaches`, which waits until the text has the given length. */
function watched(text) {
  let check = () => {}
  text.onChange(() => check())
  const reaches = (length) =>
    new Promise((resolve) => {
      check = () => text.length() >= length && resolve()
      check()
    })
  return { ...text, reaches }
}

/** Returns the rows that `measure` returns, with the subject's name. */
export async function onStage({ name, worker, bindings, open }, measure) {
  const workerd = await startWorkerd({ bundle: await bundle(counted(worker)), objects: { MAIN: 'Main' }, bindings })
  const texts = []
  const stage = {
    workerd,
    async open(tenant, id = 'text') {
      const text = watched(await open(workerd.url, tenant, id))
      texts.push(text)
      return text
    },
    disconnect: () => Promise.all(texts.splice(0).map((text) => text.close())),
    bill: async () => (await fetch(`${workerd.url}/bill`)).json(),
    /** The CPU time of the main thread since the process started. Needs Linux. */
    cpuMs: () => Number.parseInt(readFileSync(`/proc/${workerd.pid()}/schedstat`, 'utf8'), 10) / 1e6,
  }
  try {
    return (await measure(stage)).map((row) => ({ runs: 1, ...row, subject: name }))
  } finally {
    await stage.disconnect()
    await workerd.stop()
  }
}
