import type { CollectionOutput } from '../collection/ports.ts'
import type { Output } from '../ports.ts'
import type { PlacedOutput } from './ports.ts'

type PlacementOutput = Exclude<PlacedOutput, Output>

const collectionTypes: Readonly<Record<CollectionOutput['type'], true>> = {
  'store-epoch': true,
  collect: true,
  fenced: true,
}

const types: Readonly<Record<PlacementOutput['type'], true>> = {
  drop: true,
  checkpoint: true,
  outdated: true,
  listed: true,
  forwarded: true,
  serve: true,
  placement: true,
  ...collectionTypes,
}

/** Whether an output is one of those that `NodeEngine` does not have. */
export function isPlacementOutput(output: PlacedOutput): output is PlacementOutput {
  return output.type in types
}

export function isCollectionOutput(output: PlacedOutput): output is CollectionOutput {
  return output.type in collectionTypes
}
