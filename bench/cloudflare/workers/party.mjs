/** y-partyserver leaves storage to the application. With `DURABLE`, each update is stored before it is relayed. */
import { routePartykitRequest } from 'partyserver'
import { YServer } from 'y-partyserver'
import { applyUpdate, encodeStateAsUpdate } from 'yjs'

export class Main extends YServer {
  static options = { hibernate: true }

  async onLoad() {
    const { sql } = this.ctx.storage
    sql.exec('CREATE TABLE IF NOT EXISTS updates (id INTEGER PRIMARY KEY, data BLOB)')
    for (const { data } of sql.exec('SELECT data FROM updates')) applyUpdate(this.document, new Uint8Array(data))
    // This listener runs before the one that relays, so the runtime holds back the relay until the row is durable.
    if (this.env.DURABLE) this.document.on('update', (data) => sql.exec('INSERT INTO updates (data) VALUES (?)', data))
  }

  async onSave() {
    const { sql } = this.ctx.storage
    sql.exec('REPLACE INTO updates VALUES (0, ?)', encodeStateAsUpdate(this.document))
    sql.exec('DELETE FROM updates WHERE id > 0')
  }
}

export default { fetch: (request, env) => routePartykitRequest(request, env) }
