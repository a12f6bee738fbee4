/** Encodes and decodes the `hello` and `bye` frames of connections between nodes. */
import { CoreError, Reader, Writer } from '@joinery/core'
import { TransportError, type TransportRefusal } from './errors.ts'
import { addressBytesMax, clusterNameBytesMax, nodeNameBytesMax } from './limits.ts'

/** The version of everything that nodes exchange, sent as the first byte of `hello`. Other versions are refused. */
const LINK_VERSION = 2
export const instanceBytes = 16

export interface Hello {
  readonly cluster: string
  readonly node: string
  readonly region: string
  /** The sender's advertised address; empty if it accepts no connections. */
  readonly address: string
  /** A random id generated at each start. Distinguishes a restarted node from a duplicate connection. */
  readonly instance: Uint8Array
  /** The largest message that the sender accepts. */
  readonly messageBytesMax: number
}

export function encodeHello(hello: Hello): Uint8Array {
  const { cluster, node, region, address, instance, messageBytesMax } = hello
  const writer = new Writer(256)
  writer.byte(LINK_VERSION)
  writer.string(cluster)
  writer.string(node)
  writer.string(region)
  writer.string(address)
  writer.append(instance)
  writer.varint(messageBytesMax)
  return writer.finish()
}

/** Throws `TRANSPORT_MALFORMED` for invalid input, or `TRANSPORT_VERSION` for an unsupported version. */
export function decodeHello(bytes: Uint8Array): Hello {
  return decoding(bytes, (reader) => {
    const version = reader.byte()
    if (version !== LINK_VERSION) {
      const older = version < LINK_VERSION ? 'the peer' : 'this node'
      throw new TransportError(
        'TRANSPORT_VERSION',
        `the peer has protocol version ${version}, not ${LINK_VERSION}: upgrade Joinery on ${older}`,
      )
    }
    return {
      cluster: reader.string(clusterNameBytesMax),
      node: reader.string(nodeNameBytesMax) || reader.invalid('empty node name'),
      region: reader.string(nodeNameBytesMax),
      address: reader.string(addressBytesMax),
      instance: reader.view(instanceBytes).slice(),
      messageBytesMax: reader.varint(),
    }
  })
}

/** The reason for closing a connection. The sender's name is revealed only to authenticated peers. */
export interface Bye {
  readonly code: TransportRefusal | ''
  readonly node: string
}

const CODE_BYTES_MAX = 64

export function encodeBye({ code, node }: Bye): Uint8Array {
  const writer = new Writer(64)
  writer.string(code)
  writer.string(node)
  return writer.finish()
}

/** Throws `TRANSPORT_MALFORMED` for invalid input. An unknown reason code decodes as `TRANSPORT_MALFORMED`. */
export function decodeBye(bytes: Uint8Array): Bye {
  return decoding(bytes, (reader) => {
    const code = reader.string(CODE_BYTES_MAX)
    return {
      code: known.has(code) ? (code as Bye['code']) : 'TRANSPORT_MALFORMED',
      node: reader.string(nodeNameBytesMax),
    }
  })
}

/** The reason codes allowed in a `bye` frame. */
const sayable: readonly Bye['code'][] = [
  '',
  'TRANSPORT_TOO_LARGE',
  'TRANSPORT_HANDSHAKE_TIMEOUT',
  'TRANSPORT_KEY_UNKNOWN',
  'TRANSPORT_SECRET_WRONG',
  'TRANSPORT_NAME_MISMATCH',
  'TRANSPORT_CLUSTER_MISMATCH',
  'TRANSPORT_VERSION',
  'TRANSPORT_MALFORMED',
  'TRANSPORT_DUPLICATE',
  'TRANSPORT_FULL',
  'TRANSPORT_SILENT',
  'TRANSPORT_STALLED',
]
const known: ReadonlySet<string> = new Set(sayable)

function decoding<T>(bytes: Uint8Array, decode: (reader: Reader) => T): T {
  const reader = new Reader(bytes)
  try {
    const value = decode(reader)
    reader.finish()
    return value
  } catch (cause) {
    if (!(cause instanceof CoreError)) throw cause
    throw new TransportError('TRANSPORT_MALFORMED', `cannot decode the handshake: ${cause.message}`, { cause })
  }
}
