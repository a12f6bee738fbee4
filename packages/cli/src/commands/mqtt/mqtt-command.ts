/** The options of `joinery mqtt`. */
import type { Command } from 'commander'
import { UsageError } from '../../failures/failure.ts'
import { choice, durationMs, logLevelFlag } from '../../options/options.ts'
import type { Environment } from '../../process/environment.ts'
import { URL_HELP } from '../../remote/tenant-flags.ts'
import { keepAliveFlag } from '../../serving/timeouts.ts'
import type { MqttFlags } from './flags.ts'

const RULES_HELP = `
Each line of the --map file is a rule: TOPIC DIRECTION DOCUMENT FIELD [OPTION...]
  plant/+/temp -> plant/$1 temp as=number

The direction is -> (write the field), <- (publish it) or <-> (both). $1 to $9
insert what the wildcards + and # match. The options of a rule are:
  type=TYPE      lww (default), ewFlag, dwFlag, gCounter, pnCounter or total
  json=a.b       the value is this member of a JSON payload
  as=KIND        accept only this kind: number, boolean, string or json
  words=ON,OFF   the payloads for true and false
  scale=1000     multiply the device's number by this factor
  except=a/#,b   with ->, skip these topics
  retain         publish retained messages`

export function addMqtt(program: Command, environment: Environment, done: (status: number) => void): void {
  const version = (text: string) => choice('--mqtt-version', text, ['5', '3.1.1'])
  const duration = (text: string) => durationMs('--keep-session', text)
  const command = program
    .command('mqtt')
    .description('connect MQTT devices to documents')
    .option('--broker <url>', 'mqtt://, mqtts://, ws:// or wss:// address of the broker (env MQTT_URL)')
    .option('--server <url>', URL_HELP)
    .option('--tenant <id>', 'tenant that the documents belong to (env TENANT)')
    .option('--map <file>', 'rules that map topics to fields (env MQTT_MAP)')
    .option('--relay', 'relay devices that run the client SDK (env MQTT_RELAY)')
    .option('--insecure', 'allow --relay with a remote broker without TLS', false)
    .option('--store <url>', 'local store for mapped documents (env MQTT_STORE, default sqlite:joinery-mqtt.sqlite)')
    .option('--node-id <name>', 'unique, permanent name of this agent (env NODE_ID, default joinery-mqtt)')
    .option('--mqtt-version <version>', '5 or 3.1.1 (env MQTT_VERSION, default 5)', version)
    .option(
      '--keep-session <duration>',
      'how long the broker queues messages for an absent agent (default 1d)',
      duration,
    )
    .option('--user <name>', 'user name at the broker (env MQTT_USER)')
    .option('--password-file <file>', 'file with the password; or set MQTT_PASSWORD')
    .option('--tls-ca <file>', "certificate authority that signed the broker's certificate")
    .option('--tls-cert <file>', 'client certificate')
    .option('--tls-key <file>', 'private key of the client certificate')
    .option('--metrics-addr <address>', 'HOST:PORT or :PORT for /metrics, /healthz and /readyz (default: not served)')
    .addHelpText('after', RULES_HELP)
    .addHelpText('after', '\nSet JOINERY_API_KEY if the server requires a key.')
  logLevelFlag(keepAliveFlag(command)).action(async (flags: MqttFlags) => {
    const { runAgent } = await import('./run-agent.ts').catch((error: NodeJS.ErrnoException) => {
      if (error.code !== 'ERR_MODULE_NOT_FOUND' || !error.message.includes("'mqtt'")) throw error
      throw new UsageError('the MQTT client is not installed', 'Run: npm install mqtt')
    })
    done(await runAgent(flags, environment))
  })
}
