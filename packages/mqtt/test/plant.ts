/** A real broker and sync server for one test, with agents, devices and pages. */
import { join } from 'node:path'
import { type ClientOptions, createClient } from '@joinery/client'
import { openSocket } from '@joinery/client/node'
import { openStore, parseStoreUrl } from '@joinery/storage/url'
import { freePort, type MosquittoOptions, startMosquitto } from '@joinery/test-servers'
import { connectAsync, type IClientOptions } from 'mqtt'
import { expect, onTestFinished } from 'vitest'
import { joineryHere, temporaryDirectory } from '../../cli/test/joinery.ts'
import { serveHere } from '../../cli/test/start-here.ts'
import { type AgentOptions, startAgent } from '../src/agent.ts'
import { parseMap } from '../src/map/parse-map.ts'

export const tenant = 'acme'

export function startPlant(options: MosquittoOptions = {}) {
  return startPlantWith(serveHere, options)
}

/** @param start Starts the sync server, for example in a process that the test can signal. */
export async function startPlantWith<Server extends { url: string }>(
  start: (args: readonly string[]) => Promise<Server>,
  options: MosquittoOptions = {},
) {
  const directory = temporaryDirectory()
  const broker = await startMosquitto(options)
  onTestFinished(broker.kill)
  const store = ['--store', `sqlite:${join(directory, 'server')}`]
  const args = [...store, '--addr', `127.0.0.1:${await freePort()}`]
  const server = await start(args)
  const warnings: object[] = []
  let clients = 0
  return {
    directory,
    broker,
    server,
    warnings,
    restartServer: () => start(args),
    async key(...more: string[]): Promise<string> {
      return JSON.parse((await joineryHere(['keys', 'create', ...store, '--tenant', tenant, '--json', ...more])).stdout)
        .key
    },
    async agent(map?: string, { auth, nodeId = 'agent', ...more }: Partial<AgentOptions> & { auth?: string } = {}) {
      const url = parseStoreUrl(`sqlite:${join(directory, nodeId)}`)
      const agent = await startAgent({
        broker: { protocol: 'mqtt', host: '127.0.0.1', port: broker.port, protocolVersion: 5, ...more.broker },
        server: server.url,
        tenant,
        nodeId,
        map: map ? { rules: parseMap(map), store: await openStore(url), auth } : undefined,
        relay: !map,
        insecure: false,
        logger: { info() {}, warn: (fields) => warnings.push(fields) },
      })
      onTestFinished(agent.stop)
      await expect.poll(agent.trouble).toBeUndefined()
      const metric = (name: string) => Number(new RegExp(`^joinery_mqtt_${name} (.*)`, 'm').exec(agent.metrics())?.[1])
      return { ...agent, metric }
    },
    async device(filters: string[] = [], more: IClientOptions = {}) {
      const mqtt = await connectAsync(broker.url, { protocolVersion: 5, reconnectPeriod: 100, ...more })
      onTestFinished(() => mqtt.endAsync(true))
      const heard: string[] = []
      mqtt.on('error', (error) => warnings.push(error))
      mqtt.on('message', (topic, payload) => heard.push(`${topic} ${payload}`))
      for (const filter of filters) await mqtt.subscribeAsync(filter, { qos: 1, nl: true })
      const send = (topic: string, value: unknown, retain = false) =>
        mqtt.publishAsync(topic, `${value}`, { qos: 1, retain })
      return { mqtt, heard, send }
    },
    client(more: Partial<ClientOptions> = {}) {
      const limits = { connectRetryMsMax: 500 }
      const client = createClient({
        url: server.url,
        tenant,
        nodeId: `client-${++clients}`,
        openSocket,
        limits,
        ...more,
      })
      onTestFinished(() => client.close())
      return client
    },
  }
}
