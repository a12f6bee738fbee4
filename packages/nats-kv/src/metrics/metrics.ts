import type { AgentStatus } from '../status.ts'
import { natsKvInstruments } from './instruments.ts'

/** Exposes an agent's metrics in the Prometheus text format. */
export function natsKvMetrics(status: () => Promise<AgentStatus>): { text(): Promise<string> } {
  return {
    async text() {
      const now = await status()
      const lines = natsKvInstruments.map(
        ({ name, type, help, read }) => `# HELP ${name} ${help}\n# TYPE ${name} ${type}\n${name} ${read(now)}\n`,
      )
      return lines.join('')
    },
  }
}
