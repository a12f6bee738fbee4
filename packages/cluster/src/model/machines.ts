import type { EditOptions } from '@joinery/node'
import type { ClusterLimits } from '../limits.ts'
import type { Vm, VmExplained, VmFields } from './types.ts'

/** The methods of `Cluster` for the machines that its node stores. */
export interface Machines {
  readonly limits: ClusterLimits
  getVm(id: string): Vm | undefined
  explainVm(id: string): Promise<VmExplained>
  updateVm(id: string, fields: VmFields, options: EditOptions): Promise<Vm>
  removeVm(id: string, options: EditOptions): Promise<void>
  assignVm(id: string, node: string, options: EditOptions): Promise<Vm>
  migrateVm(id: string, from: string, to: string, options: EditOptions): Promise<Vm>
}
