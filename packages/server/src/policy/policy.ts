/**
 * Authorization by the application. The policy is called before anything is read, listed, followed, written or deleted,
 * through any interface. Without a policy, everything within the tenant is allowed.
 */
import type { ChangeHeader, JsonValue, Patch } from '@joinery/core'
import type { Caller, DocumentType, Operation, PolicyDoor } from '../types.ts'

/** The content of a write that the policy must decide on. */
export type PolicyChange =
  /** A `PUT` request, which replaces the document's whole value. */
  | { readonly by: 'value'; readonly type: DocumentType; readonly value: JsonValue }
  /**
   * A `POST …/ops` request, whose operations are stored atomically. A grant change appears as the single operation
   * `{ type: 'access', who, role }`, and a file upload as `{ type: 'file', hash, size }`, which changes no field.
   */
  | { readonly by: 'operations'; readonly type: DocumentType; readonly operations: readonly Operation[] }
  /** An encoded change from a live session. Use `@joinery/core` to decode `bytes`. */
  | { readonly by: 'change'; readonly type: DocumentType; readonly header: ChangeHeader; readonly bytes: Uint8Array }

/** The properties that all policy requests about one document share. */
interface OfDocument {
  /** The authenticated caller. */
  readonly principal: Caller
  /** Id of the document, which need not exist. */
  readonly document: string
  /** The way in which the request reached the server. */
  readonly door: PolicyDoor
}

/** An action that the application's policy is asked to allow or deny. */
export type PolicyRequest =
  /** Reading a document's value, log and live updates. In a session, this includes other users' presence. */
  | (OfDocument & { readonly action: 'read' })
  | (OfDocument & {
      readonly action: 'write'
      readonly change: PolicyChange
      /** The root fields that would change, or `all`. A single-type document has one field, named `value`. */
      readonly fields: readonly string[] | 'all'
    })
  /**
   * Uploading a snapshot to recover changes that the server lost in a restore from backup. The snapshot also contains
   * other authors' changes, which the server cannot verify.
   */
  | (OfDocument & { readonly action: 'recover'; readonly type: DocumentType; readonly bytes: Uint8Array })
  | (OfDocument & { readonly action: 'delete' })
  /** Listing document ids. Each document in the result is also checked with `read`. */
  | { readonly action: 'list'; readonly principal: Caller; readonly prefix: string | undefined }
  /** Reading the tenant's log. Each document in the result is also checked with `read`. */
  | { readonly action: 'log'; readonly principal: Caller }

/** What a write would do to the document as it is now. */
export interface WritePreview {
  /** The value before the write. */
  readonly before: JsonValue
  /** The patches that the write would produce, as reported by `doc.subscribe` in the client SDK. */
  readonly patches: readonly Patch[]
}

/** The request passed to a policy. Write requests also have a `preview` function. */
export type PreviewedRequest =
  | Exclude<PolicyRequest, { readonly action: 'write' }>
  | (Extract<PolicyRequest, { readonly action: 'write' }> & {
      /** Tries the write on a copy of the document, so each call costs as much as reading the document. */
      readonly preview: () => Promise<WritePreview>
    })

/** `true` allows a request. Any other value denies it; a string is sent to the caller as the reason. */
export type PolicyVerdict = true | string

/**
 * Allows or denies a request; may be async. If the policy throws, rejects or exceeds `policyMsMax`, the request fails
 * with a retryable error. It is called for a document once per request or subscription, once per change, and again by
 * `JoineryServer.review`.
 */
export type Policy = (request: PolicyRequest) => PolicyVerdict | Promise<PolicyVerdict>

/** A `Policy` that can call `preview()` to inspect the effect of a write. */
export type PreviewingPolicy = (request: PreviewedRequest) => PolicyVerdict | Promise<PolicyVerdict>
