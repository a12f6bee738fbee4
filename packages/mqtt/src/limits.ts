/** Limits of the MQTT agent and its links. */
export const mqttLimits = {
  /** Maximum payload size of a mapped topic, in either direction. */
  payloadBytesMax: 262_144,
  /** Maximum size of a topic level that becomes part of a document id or key. */
  levelBytesMax: 200,
  /** Maximum number of open documents. Values for further ones are rejected. */
  documentsMax: 10_000,
  /** Maximum number of fields that the agent writes in all open documents. Values for further ones are rejected. */
  fieldsMax: 200_000,
  /** Maximum size of the values that wait to be written, each counted with its topic. */
  waitingBytesMax: 33_554_432,
  /** A change is limited to about this much data. The remaining values go into the next one. */
  batchBytesMax: 524_288,
  /** Values are combined into one change for this long, and as much longer for each unsaved change. */
  batchMs: 50,
  /** Maximum interval between the changes of a document while the server is unreachable. */
  batchMsMax: 10_000,
  /** A saved document without outgoing rules is closed after this long without a message. */
  idleMsMax: 60_000,
  /** Interval for retrying publications and storing the values last exchanged, and the first pause to reconnect. */
  retryMs: 1_000,
  /** How long the broker queues messages for an absent agent, unless `--keep-session` is given. */
  sessionMs: 86_400_000,
  /** Maximum pause between attempts to connect to the broker. */
  reconnectMsMax: 8_000,
  /** How often a value is published in quick succession if the connection ends each time. */
  attemptsMax: 3,
  /** Interval for publishing such a value afterwards. */
  refusedValueRetryMs: 600_000,
  /** How long after a publication a report of the same value counts as its confirmation. */
  confirmationMsMax: 10_000,
  /** How long after an unconfirmed publication other reports of its field wait. */
  reportDelayMsMax: 2_000,
  /** Interval for requesting a document that the server has refused. */
  refusedRetryMs: 10_000,
  /** Maximum number of publications that wait for the broker's acknowledgement. */
  publicationsMax: 8,
  /** How long the agent waits for the server to store its last changes when it stops. */
  stopMsMax: 5_000,
  /** Maximum number of warnings per minute. Metrics also count those that are not logged. */
  warningsMax: 100,
  /** Maximum number of devices that the agent relays at once. */
  linksMax: 5_000,
  /** Default packet size of a link. Larger frames are split. */
  packetBytesMax: 16_384,
  /** Maximum size of a reassembled frame, and of the data that a link queues for the server. */
  linkBytesMax: 8_388_608,
  /** Maximum unacknowledged messages per link and direction, since brokers drop what exceeds their queues. */
  windowMessagesMax: 32,
  /** A link ends if a message remains unacknowledged for this long. */
  linkTimeoutMs: 10_000,
} as const
