import type { JoineryNode } from '@joinery/node'
import { type HostOptions, SimulatedWorld } from '../../../node/test/simulated-world.ts'
import { type Catalog, startCatalog } from '../../src/index.ts'

export class World extends SimulatedWorld<Catalog> {
  protected create(options: HostOptions): Promise<Catalog> {
    return startCatalog(options)
  }

  protected nodeOf(catalog: Catalog): JoineryNode {
    return catalog.node
  }
}
