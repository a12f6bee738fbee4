/** Connects all clients of existing documents in one turn. */
import { quantile } from '../../lib/statistics.mjs'
import { documentName } from './groups.mjs'
import { cpuMicros, treeCpuMicros } from './procfs.mjs'

export async function connectAtOnce(connect, { port, serverPid, groups, size, prefix }) {
  const began = { server: treeCpuMicros(serverPid), load: cpuMicros(process.pid), at: performance.now() }
  const clients = Array.from({ length: groups * size }, (_, i) =>
    connect({ port, name: documentName(prefix, i % groups), node: `${prefix}-again-${i}` }),
  )
  const waits = await Promise.all(clients.map(({ ready }) => ready.then(() => performance.now() - began.at)))
  const cpu = (treeCpuMicros(serverPid) - began.server) / clients.length
  const clientCpu = (cpuMicros(process.pid) - began.load) / clients.length
  if (!clients.every((client) => client.has('begun'))) throw new Error('a client did not get its document')
  for (const client of clients) client.close()
  const sorted = Float64Array.from(waits).sort()
  return { p50: quantile(sorted, 0.5), p99: quantile(sorted, 0.99), cpu, 'client-cpu': clientCpu }
}
