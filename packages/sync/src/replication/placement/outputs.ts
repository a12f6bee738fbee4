import type { Output } from '../ports.ts'
import type { PlacedOutput } from './ports.ts'

type PlacementOutput = Exclude<PlacedOutput, Output>

const types: Readonly<Record<PlacementOutput['type'], true>> = {
  drop: true,
  checkpoint: true,
  outdated: true,
  listed: true,
  forwarded: true,
  serve: true,
  placement: true,
}

/** Whether an output is one of those that `NodeEngine` does not have. */
export function isPlacementOutput(output: PlacedOutput): output is PlacementOutput {
  return output.type in types
}
