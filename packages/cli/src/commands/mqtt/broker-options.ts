/** Options of the broker connection. Messages never quote the URL, which may contain a password. */
import { createSecureContext } from 'node:tls'
import { decodeText } from '@joinery/core/internal'
import type { BrokerOptions } from '@joinery/mqtt/agent'
import { UsageError } from '../../failures/failure.ts'
import { defined, set } from '../../options/options.ts'
import type { Environment } from '../../process/environment.ts'
import type { MqttFlags } from './flags.ts'
import { optionFile } from './option-file.ts'

const PORTS = { mqtt: 1883, mqtts: 8883, ws: 80, wss: 443 } as const

export function brokerOptions(flags: MqttFlags, { variables }: Environment): BrokerOptions {
  const { broker = '', user: username } = flags
  if (broker.includes('@'))
    throw new UsageError('--broker must not contain credentials', 'Set MQTT_USER and MQTT_PASSWORD.')
  const url = URL.parse(broker)
  const protocol = url?.protocol.slice(0, -1) as keyof typeof PORTS
  if (!url?.hostname || !Object.hasOwn(PORTS, protocol))
    throw new UsageError('--broker is missing or invalid', 'Use an address such as mqtt://127.0.0.1:1883.')
  const fromFile = optionFile('--password-file', flags.passwordFile, (bytes) => decodeText(bytes).trim())
  const password = fromFile ?? set(variables.MQTT_PASSWORD)
  if (password !== undefined && username === undefined)
    throw new UsageError('a password requires a user name', 'Specify --user, or set MQTT_USER.')
  const isWebSocket = protocol.startsWith('ws')
  const host = isWebSocket ? url.hostname : url.hostname.replace(/^\[|\]$/g, '')
  return {
    protocol,
    host,
    hostname: host,
    port: Number(url.port || PORTS[protocol]),
    protocolVersion: flags.mqttVersion === '5' ? 5 : 4,
    ...(isWebSocket && { path: url.pathname + url.search }),
    ...defined({ username, password }),
    ...tlsOptions(flags, protocol === 'mqtts' || protocol === 'wss'),
  }
}

function tlsOptions({ tlsCa, tlsCert, tlsKey }: MqttFlags, usesTls: boolean): BrokerOptions {
  if (!usesTls && (tlsCa ?? tlsCert ?? tlsKey) !== undefined)
    throw new UsageError('TLS options are set, but --broker does not use TLS', 'Use mqtts:// or wss://.')
  const options = defined({
    ca: optionFile('--tls-ca', tlsCa, decodeText),
    cert: optionFile('--tls-cert', tlsCert, decodeText),
    key: optionFile('--tls-key', tlsKey, decodeText),
  })
  const advice = 'Specify a matching --tls-cert and --tls-key in PEM format.'
  if (!tlsCert !== !tlsKey) throw new UsageError('the client certificate or its key is missing', advice)
  try {
    createSecureContext(options)
  } catch (error) {
    throw new UsageError(`invalid client certificate: ${(error as Error).message}`, advice)
  }
  return options
}
