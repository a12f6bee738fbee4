/** Default limits of the connection to a Serf agent. */
export const serfLimits = {
  /** Maximum response size, enough for tens of thousands of members. A larger one closes the connection. */
  answerBytesMax: 8_388_608,
  /** Maximum values per response. A value encoded in one byte uses far more memory once decoded. */
  answerValuesMax: 1_000_000,
  /** The agent's error messages are truncated to this length before they are reported and logged. */
  errorCharactersMax: 200,
  /** Maximum commands awaiting a response. Further commands are rejected. */
  commandsMax: 64,
  /** Command timeout. A local agent responds immediately, so one that takes this long is considered hung. */
  commandMsMax: 10_000,
  /** Initial backoff after a failed connection, before jitter. Doubles with each failure. */
  reconnectMsMin: 200,
  /** Maximum backoff between connection attempts. */
  reconnectMsMax: 10_000,
  /** How long a stopping node waits for its agent to remove the tag that advertises the node's address. */
  farewellMsMax: 1_000,
  /** Maximum connections to nodes found by Serf. Other nodes are discovered through these, avoiding a full mesh. */
  contactsMax: 8,
  /** With more members than `contactsMax`, contacts are rotated after this time, as a tag may be wrong or stale. */
  contactMsMax: 60_000,
  /** Minimum interval between member list queries. Throttles the queries triggered by membership events. */
  membersMsMin: 1_000,
  /** Maximum interval between member list queries. Polling is needed because an agent drops events under load. */
  membersMsMax: 30_000,
  /** Minimum interval between change notifications. Every agent receives them all, and keeps only the last 512. */
  doorbellMsMin: 1_000,
} as const

export type SerfLimits = { readonly [Name in keyof typeof serfLimits]: number }
