import type { StorageStatus } from '../client/types.ts'

const WITHOUT_STORAGE = 'Edits are kept in memory only: unsent edits are lost when this page or process ends.'

export const statusOf = (durable: boolean): StorageStatus => ({
  durable,
  warning: durable ? undefined : WITHOUT_STORAGE,
})
