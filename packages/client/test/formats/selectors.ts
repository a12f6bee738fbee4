import type { Root } from './fixture.ts'

/** Plain results and live handles, each of which `extend` changes. */
export const selectors: readonly ((root: Root) => unknown)[] = [
  ({ map }) => map,
  ({ map }) => map.get('pipe'),
  ({ map }) => map.within([0, 0, 9, 9]),
  ({ data }) => data.nodes(),
  ({ data }) => data.get('urn:pipe')?.get('notes'),
  ({ data }) => data.node('urn:pipe').list('steps'),
]
