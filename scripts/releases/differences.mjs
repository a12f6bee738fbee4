/**
 * Tests of the releases that fail against today's build on purpose: by release, each reason with the names of its tests
 * by file. A corrected result belongs here. Refusing what used to work does not: accept it again.
 * @type {Record<string, { reason: string, tests: Record<string, RegExp> }[]>}
 */
export const differences = {
  ab281bc: [
    {
      reason:
        'Typing in a field no longer rewrites or deletes the line breaks that others have written, as in e16ee86a.',
      tests: { 'client/test/react/react': /^useText (shows line breaks of other systems|works in a line)/ },
    },
    {
      reason: 'Redo does not let a write win that had lost against a concurrent one.',
      tests: { 'core/test/document/undo-others': /^of what two wrote.* (a value under a key|the title of a record)$/ },
    },
    {
      reason: 'Messages for people are worded differently. Codes and exit statuses are the same.',
      tests: {
        'cli/test/catalog-docs': /^every command|^the story/,
        'cli/test/catalog-gossips': /said before anything is opened/,
        'cli/test/catalog': /refuses, and says what to do/,
        'cli/test/cluster': /^every command|^the demonstration|^a watch fails|^commands say what is wrong/,
        'cli/test/docs': /^every command/,
        'cli/test/export': /brings documents into a store that has others/,
        'cli/test/keys': /create, use, list, revoke|"memory:".* is refused|--version/,
        'cli/test/lost-store': /where the disk is full/,
        'cli/test/migrate': /killed twice on the way/,
        'cli/test/nats-kv': /a secret in the address|no such thing as a key|tell metrics and health|by the command$/,
        'cli/test/nodes': /says what is wrong with its options/,
        'cli/test/serve': /a second signal|a line for people|every interface is open|"loud"/,
      },
    },
    {
      reason: 'Additions: a page at /, further types, and newer versions of the protocol and of the browser database.',
      tests: {
        'cli/test/demo': /is not what a server does unasked/,
        'server/test/http/requests': /^routes \/ is unknown/,
        'sync/test/operations': /every type is covered/,
        'sync/test/session/recovery': /is offered less by who cannot inflate/,
        'storage/test/indexeddb-database': /keeps an older format open|^format 1 is written/,
      },
    },
    {
      reason:
        'A store whose data is gone or unreadable is reported as damaged. It was replaced by an empty one, without keys.',
      tests: {
        'cli/test/catalog': /data that cannot be read is reported/,
        'cluster/test/processes/partition': /three regions apart/,
        'storage/test/leveldb-directory': /gone beside its fence/,
      },
    },
    {
      reason: 'LevelDB has format 2, and a store that was set back says how many writes it lacks.',
      tests: {
        'storage/test/leveldb-directory': /for the owner only|a newer format is refused|put back to an earlier state/,
      },
    },
    {
      reason: 'A server watches its store twice, and the wrapper of this test keeps only the last listener.',
      tests: { 'server/test/service/several-processes': /read it before the news came/ },
    },
    {
      reason: 'Undo keeps a record whole if others have written in it.',
      tests: {
        'core/test/document/undo': /under a key leaves .* that somebody else wrote/,
        'core/test/document/undo-others': /also where a change failed in between/,
      },
    },
    {
      reason:
        'Discarding a refused edit no longer drops later ones, and pending edits are counted as people count them.',
      tests: {
        'client/test/browser/tabs': /is dropped in all when one says so/,
        'client/test/live/handle': /so many changes wait for the server/,
      },
    },
    {
      reason: 'An acknowledgement names the version that the client has reached, not that of the server.',
      tests: { 'sync/test/session/refusals': /after its client began again|that were voided|told of behind the other/ },
    },
    {
      reason: 'A page of an origin that is not allowed is told why over the socket, because browsers hide a 403.',
      tests: { 'server/test/live/hostile-http': /pages of other sites are told nothing/ },
    },
    {
      reason: 'NATS agents may publish an operation again to detect other agents, and this script counts messages.',
      tests: { 'cli/test/nats-kv': /the scripts of deploy\/nats/ },
    },
    {
      reason: 'Histories are compacted in the background, after the write is acknowledged.',
      tests: {
        'cli/test/curl': /gets the documented answers/,
        'server/test/service/service': /20 further versions|carry the snapshot|older than the kept history/,
      },
    },
    {
      reason: 'A register whose first write is undone is absent, as it was before.',
      tests: { 'client/test/live/handle': /takes back what was changed here/ },
    },
    {
      reason: 'Idle documents leave a device only once the server has answered.',
      tests: { 'client/test/live/forget': /forgets on its own/ },
    },
    {
      reason: 'A refused import creates no store. It left an empty one behind.',
      tests: { 'cli/test/export': /of a damaged line is refused with its number/ },
    },
  ],
  '6d19412f': [
    {
      reason:
        'Typing in a field no longer rewrites or deletes the line breaks that others have written, as in e16ee86a.',
      tests: { 'client/test/react/react.browser': /^useText (shows line breaks of other systems|works in a line)/ },
    },
    {
      reason: 'The help texts of metrics are worded differently.',
      tests: { 'node/test/metrics': /metrics\.md has all of them/ },
    },
    {
      reason: 'Redo does not let a write win that had lost against a concurrent one.',
      tests: {
        'core/test/document/undo-others': /^undo of a concurrent write.* (a value under a key|the title of a record)$/,
      },
    },
    {
      reason: 'The cells of a new row stay in their columns when another column is added to their left.',
      tests: { 'prosemirror/test/tables': /^buttons for rows and columns/ },
    },
    {
      reason: 'Clients offer newer versions of the protocol.',
      tests: { 'sync/test/session/recovery': /is offered less by who cannot inflate/ },
    },
    {
      reason: 'What the first release accepted is accepted again.',
      tests: {
        'cli/test/keys.processes': /(create|list) makes no store/,
        'cli/test/postgres.processes': /only a server creates a schema/,
        'cluster/test/http.sockets': /id: '\.\.?' .* is refused/,
        'core/test/document/async-change': /^is refused/,
        'core/test/document/inserted-records': /if one does not fit the schema/,
        'http/test/host.sockets': /a write with a condition is refused/,
        'server/test/http/conditions.sockets': /If-(Unmodified-Since|Modified-Since|Range) of a write/,
      },
    },
    {
      reason: 'A register whose first write is undone is absent, as it was before.',
      tests: {
        'client/test/live/handle.processes': /takes back what was changed here/,
        'client/test/undo-steps': /typing in a register is a step/,
      },
    },
    {
      reason: 'Idle documents leave a device only once the server has answered.',
      tests: { 'client/test/live/forget.processes': /forgets on its own/ },
    },
    {
      reason: 'Credentials may be larger.',
      tests: { 'server/test/live/renewal.sockets': /may have up to 8 KiB/ },
    },
    {
      reason: 'Additions: recursive JSON Schemas are accepted, and there are further metrics.',
      tests: {
        'core/test/json-schema': /^an endless one is refused/,
        'server/test/live/metrics-page': /^docs\/reference\/metrics\.md has all of them/,
      },
    },
    {
      reason: 'Records have checksums: LevelDB has format 2, and IndexedDB format 3.',
      tests: {
        'storage/test/leveldb-directory': /for the owner only$|a store of a newer format is refused/,
        'storage/test/indexeddb-database.browser': /^format 2 is written as it always was/,
      },
    },
    {
      reason: 'The identity of a store that was set back also says how many writes it lacks.',
      tests: { 'storage/test/leveldb-directory': /put back to an earlier state beside its fence/ },
    },
    {
      reason: 'Undoing the addition of an item keeps it if somebody else has edited it, also by removing something.',
      tests: { 'apps/todo/test/model': /somebody else has untagged/ },
    },
    {
      reason: 'A refused import creates no store. It left an empty one behind.',
      tests: { 'cli/test/export.processes': /reports the number of a damaged line/ },
    },
  ],
  e16ee86a: [
    {
      reason:
        '`client/lazy` has no backend to wait for. These tests withhold its chunk, and expect edits to stay unsent.',
      tests: {
        'client/test/browser/lazy.browser':
          /^(before the backend has loaded|if the backend cannot be loaded|the loss of edit|people edits stay)|whose stored document was deleted|waits for the backend|edits of a deleted document/,
      },
    },
    {
      reason: 'Clients offer newer versions of the protocol.',
      tests: { 'sync/test/session/recovery': /is offered less by who cannot inflate/ },
    },
    {
      reason: 'A queue is a branch: these edits are merged instead of refused.',
      tests: { 'server/test/content/queued-positions.sockets': /^a (split range$|replaced record)/ },
    },
    {
      reason: 'Edits on another seed are repeated on the stored one, so the content appears once.',
      tests: { 'client/test/live/seeds.sockets': /of another release stays beside the first/ },
    },
    {
      reason: "An offline edit of a person's own document is merged, instead of making all their devices read-only.",
      tests: { 'client/test/encrypted/identity.sockets': /^asks before it shares offline edits/ },
    },
  ],
}
