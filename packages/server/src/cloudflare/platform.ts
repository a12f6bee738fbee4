/** The parts of Cloudflare's Durable Object API that are used. Cloudflare's own types satisfy them. */
import type { ObjectStorage } from '@joinery/storage/durable-object'
import type { SocketState } from './sockets/platform.ts'

/** A `DurableObjectState`. */
export interface ObjectState extends SocketState {
  /** The object's id, whose name is the tenant. */
  readonly id: { readonly name?: string | undefined }
  /** The object's database and alarm. */
  readonly storage: ObjectStorage & { setAlarm(atMs: number): Promise<void>; deleteAlarm(): Promise<void> }
}

/** A `DurableObjectNamespace`, or the result of its `jurisdiction()`. */
export interface ObjectNamespace<Id> {
  /** Returns the id of the object with this name. */
  idFromName(name: string): Id
  /** Returns a stub that forwards requests to an object. */
  get(id: Id): { fetch(request: Request): Promise<Response> }
}
