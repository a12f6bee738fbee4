/** Translates between the JSON and the binary encoding of OTLP, for the fields that the span exporter uses. */

type Scalar = 'string' | 'hex' | 'varint' | 'fixed64'
/** Maps each JSON field name to its Protobuf field number and type. */
interface Schema {
  readonly [name: string]: readonly [number: number, type: Scalar | Schema]
}

const keyValue: Schema = { key: [1, 'string'], value: [2, { stringValue: [1, 'string'], intValue: [3, 'varint'] }] }
const span: Schema = {
  traceId: [1, 'hex'],
  spanId: [2, 'hex'],
  parentSpanId: [4, 'hex'],
  name: [5, 'string'],
  kind: [6, 'varint'],
  startTimeUnixNano: [7, 'fixed64'],
  endTimeUnixNano: [8, 'fixed64'],
  attributes: [9, keyValue],
}
const scopeSpans: Schema = { scope: [1, { name: [1, 'string'] }], spans: [2, span] }
const request: Schema = {
  resourceSpans: [1, { resource: [1, { attributes: [1, keyValue] }], scopeSpans: [2, scopeSpans] }],
}
const success: Schema = { partialSuccess: [1, { rejectedSpans: [1, 'varint'], errorMessage: [2, 'string'] }] }
const failure: Schema = { message: [2, 'string'] }

const WIRE = { varint: 0, fixed64: 1, bytes: 2, fixed32: 5 } as const

export function encodeRequest(json: string): Buffer {
  return encodeMessage(JSON.parse(json), request)
}

/** Converts a collector's response to a JSON string. Throws `RangeError` if the bytes are not valid Protobuf. */
export function decodeResponse(bytes: Buffer, isSuccess: boolean): string {
  return JSON.stringify(decodeMessage(bytes, isSuccess ? success : failure))
}

function encodeMessage(message: Readonly<Record<string, unknown>>, schema: Schema): Buffer {
  return Buffer.concat(
    Object.entries(schema).flatMap(([name, [number, type]]) =>
      [message[name] ?? []].flat().flatMap((value) => encodeField(number, type, value)),
    ),
  )
}

function encodeField(number: number, type: Scalar | Schema, value: unknown): Buffer[] {
  const tag = (wire: number): Buffer => varint(BigInt(number * 8 + wire))
  if (type === 'varint') return [tag(WIRE.varint), varint(BigInt(String(value)))]
  if (type === 'fixed64') {
    const bytes = Buffer.alloc(8)
    bytes.writeBigUInt64LE(BigInt.asUintN(64, BigInt(String(value))))
    return [tag(WIRE.fixed64), bytes]
  }
  const bytes =
    typeof type === 'string'
      ? Buffer.from(String(value), type === 'hex' ? 'hex' : 'utf8')
      : encodeMessage(value as Record<string, unknown>, type)
  return [tag(WIRE.bytes), varint(BigInt(bytes.length)), bytes]
}

function varint(value: bigint): Buffer {
  const bytes: number[] = []
  let rest = BigInt.asUintN(64, value)
  for (; rest >= 0x80n; rest >>= 7n) bytes.push(Number(rest & 0x7fn) | 0x80)
  return Buffer.from([...bytes, Number(rest)])
}

function decodeMessage(bytes: Buffer, schema: Schema): Record<string, unknown> {
  const message: Record<string, unknown> = {}
  for (const [number, value] of fieldsOf(bytes)) {
    const [name, field] = Object.entries(schema).find(([, [known]]) => known === number) ?? []
    if (name === undefined || field === undefined) continue
    const [, type] = field
    message[name] =
      typeof type === 'string' || typeof value === 'number' ? value.toString() : decodeMessage(value, type)
  }
  return message
}

function* fieldsOf(bytes: Buffer): Generator<readonly [number: number, value: number | Buffer]> {
  let at = 0
  const readVarint = (): number => {
    let value = 0
    for (let scale = 1; ; scale *= 0x80) {
      const byte = bytes.readUInt8(at++)
      value += (byte & 0x7f) * scale
      if (byte < 0x80) return value
    }
  }
  const take = (length: number): Buffer => {
    if (!(at + length <= bytes.length)) throw new RangeError('a Protobuf field is longer than its message')
    at += length
    return bytes.subarray(at - length, at)
  }
  while (at < bytes.length) {
    const tag = readVarint()
    const [number, wire] = [Math.floor(tag / 8), tag % 8]
    if (wire === WIRE.varint) yield [number, readVarint()]
    else if (wire === WIRE.bytes) yield [number, take(readVarint())]
    else if (wire === WIRE.fixed64 || wire === WIRE.fixed32) take(wire === WIRE.fixed64 ? 8 : 4)
    else throw new RangeError(`unknown Protobuf wire type ${wire}`)
  }
}
