/** The database of a journaled store, wherever it runs. */
import type { StoreError } from '@joinery/sync'
import type { DatabaseCalls } from '../journal/database-calls.ts'

export type CallName = keyof DatabaseCalls
export type Arguments<Name extends CallName> = Parameters<DatabaseCalls[Name]>
export type Result<Name extends CallName> = Awaited<ReturnType<DatabaseCalls[Name]>>

export interface Database {
  /** Calls start in the order in which they are made. */
  call<Name extends CallName>(name: Name, ...args: Arguments<Name>): Promise<Result<Name>>
  /** Resolves if the database fails for good. */
  readonly lost: Promise<StoreError>
  /** Closes the database, and ends its thread. */
  close(): Promise<void>
}

export function onThisThread(calls: DatabaseCalls): Database {
  return {
    call: async (name, ...args) => Reflect.apply(calls[name], undefined, args),
    lost: calls.lost(),
    close: calls.close,
  }
}
