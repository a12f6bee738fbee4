/** The React context for the client. */
import type { FieldSpecs, JsonValue, Schema } from '@joinery/core'
import {
  createContext,
  createElement,
  type ReactElement,
  type ReactNode,
  useContext,
  useSyncExternalStore,
} from 'react'
import { never } from '../binding/no-ops.ts'
import type { Client } from '../client/types.ts'
import type { LiveDoc, OpenOptions } from '../document/types.ts'

/** A client whose documents may return any JSON, such as an application's test double. */
export interface AnyClient extends Omit<Client, 'open'> {
  /** Like `Client.open`, but the document's JSON type is not derived from the schema. */
  open<S extends FieldSpecs>(id: string, schema: Schema<S>, options?: OpenOptions): LiveDoc<S, JsonValue>
}

export interface JoineryProviderProps {
  /**
   * The client or a client factory. Define it outside of components. A factory is called once and only in the browser,
   * so server-side rendering opens no connection. Unmounting the provider does not close the client.
   */
  readonly client: AnyClient | (() => AnyClient)
  /** The components whose hooks use this client. */
  readonly children?: ReactNode
}

const Source = createContext<JoineryProviderProps['client'] | undefined>(undefined)
const made = new WeakMap<() => AnyClient, AnyClient>()

/** Provides the client to descendant components. */
export function JoineryProvider({ client, children }: JoineryProviderProps): ReactElement {
  return createElement(Source.Provider, { value: client }, children)
}

/** Returns the nearest provider's client, or undefined during server-side rendering and hydration. */
export function useClient(): Client | undefined {
  const source = useContext(Source)
  const isHere = useSyncExternalStore(never, yes, no)
  if (source === undefined) throw new Error('missing <JoineryProvider>')
  if (!isHere) return undefined
  if (typeof source !== 'function') return source as Client
  let client = made.get(source)
  if (client === undefined) {
    client = source()
    made.set(source, client)
  }
  return client as Client
}

const yes = (): boolean => true
export const no = (): boolean => false
