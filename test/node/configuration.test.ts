import { isAscii } from 'node:buffer'
import fs from 'node:fs'
import { sep } from 'node:path'
import { afterAll, describe, expect, it } from 'vitest'
import { readClientAddresses } from '../../src/node/config/client-addresses.ts'
import {
  InvalidConfiguration,
  loadConfiguration,
  type ServerConfiguration,
} from '../../src/node/index.ts'
import { requestRules } from '../../src/peer/clients/client-settings.ts'
import { formatConfiguration } from '../../src/quorum/index.ts'
import { tempFolder } from '../../tools/temp-folder.ts'

const root = tempFolder('zk-cfg-')
afterAll(() => fs.rmSync(root, { recursive: true }))
const file = `${root}/zoo.cfg`
const dynamic = `${root}/zoo.cfg.dynamic.100000000`

interface Files {
  /** A `$` in the text stands for the folder. */
  readonly cfg: string
  readonly myid?: string
  readonly dynamic?: string
}

function load(
  { cfg, myid, dynamic: members }: Files,
  environment: Record<string, string> = {},
): ServerConfiguration {
  const fill = (text: string) => text.replaceAll('$', root)
  fs.writeFileSync(file, fill(cfg))
  fs.rmSync(`${root}/myid`, { force: true })
  if (myid !== undefined) fs.writeFileSync(`${root}/myid`, myid)
  if (members !== undefined) fs.writeFileSync(dynamic, fill(members))
  return loadConfiguration(file, environment)
}

/** The exit code and message for an invalid configuration. */
function errorOf(files: Files): string {
  try {
    load(files)
  } catch (error) {
    if (error instanceof InvalidConfiguration)
      return `${error.exitCode} ${error.message.replaceAll(sep, '/').replaceAll(root, '$')}`
    throw error
  }
  return 'no error'
}

const THREE = `
tickTime=2000
initLimit=10
syncLimit=5
dataDir=$
clientPort=2181
server.1=a:2888:3888
server.2=b:2888:3888
server.3=c:2888:3888:observer
`

describe('a standalone zoo.cfg', () => {
  it('needs only dataDir', () => {
    const { peer, dataDir, dataLogDir, whitelist, warnings, clientPortListenBacklog } = load({
      cfg: 'dataDir=$\n',
    })
    expect(peer).toMatchObject({
      myid: 1n,
      ensemble: null,
      tickTime: 3000,
      minSessionTimeout: 6000,
      maxSessionTimeout: 60_000,
      clientPort: null,
      clientPortAddress: '0.0.0.0',
      maxClientCnxns: 60,
      snapCount: 100_000,
      snapSizeLimit: 4 * 1024 ** 3,
      countsReplayed: true,
      preAllocSize: 64 << 20,
      commitLogCount: 500,
      snapshotSizeFactor: 0.33,
      juteMaxBuffer: 0xfffff,
      forceSync: true,
      quorumListenOnAllIPs: false,
      extendedTypesEnabled: false,
    })
    expect({ dataDir, dataLogDir, whitelist, warnings, clientPortListenBacklog }).toEqual({
      dataDir: root,
      dataLogDir: root,
      whitelist: 'srvr',
      warnings: [],
      clientPortListenBacklog: -1,
    })
  })

  it('has the syntax of Java properties', () => {
    const { peer, dataLogDir } = load({
      cfg:
        '# comment\n! another\n  tickTime : ' +
        '1000\nclientPort 2181\ndataDir=$\ndataLogDir=/a\\\n  /b\ntickTime=500  \n',
    })
    expect(peer).toMatchObject({
      tickTime: 500,
      clientPort: 2181,
      minSessionTimeout: 1000,
      maxSessionTimeout: 10_000,
    })
    expect(dataLogDir).toBe('/a/b')
  })

  it('turns other keys into properties, which override -D flags', () => {
    const flags = {
      JVMFLAGS:
        '-Xmx1g -Dzookeeper.snapCount=7 -Djute.maxbuffer=0x100 -Dzookeeper.commitLogCount=90',
      SERVER_JVMFLAGS: '-Dzookeeper.commitLogCount=800',
    }
    const { peer, whitelist } = load(
      {
        cfg:
          'dataDir=$\nsnapCount=50\npreAllocSize=16\nforceSync=no\n' +
          '4lw.commands.whitelist=ruok, stat\nextendedTypesEnabled=true\n',
      },
      flags,
    )
    expect(peer).toMatchObject({
      snapCount: 50,
      preAllocSize: 16_384,
      commitLogCount: 90,
      juteMaxBuffer: 256,
      forceSync: false,
      extendedTypesEnabled: true,
    })
    expect(whitelist).toBe('ruok, stat')
  })

  it('accepts the largest Java int, and 0 to turn a port off', () => {
    const most = 2 ** 31 - 1
    const { peer } = load({
      cfg:
        `dataDir=$\nclientPort=0\nsecureClientPort=0\nmaxSessionTimeout=${most}\n` +
        `maxClientCnxns=${most}\n`,
    })
    expect(peer).toMatchObject({
      clientPort: null,
      secureClientPort: null,
      maxSessionTimeout: most,
      maxClientCnxns: most,
    })
  })

  it('listens on loopback if clientPortAddress is empty', () => {
    expect(
      load({ cfg: 'dataDir=$\nclientPort=2181\nclientPortAddress=\n' }).peer.clientPortAddress,
    ).toBe('127.0.0.1')
  })

  it('accepts an IPv6 address in brackets, as Java does', () => {
    const lines = [
      'dataDir=$',
      'clientPort=2181',
      'clientPortAddress=[::1]',
      'admin.serverAddress=[::]',
      'metricsProvider.className=org.apache.zookeeper.metrics.prometheus.PrometheusMetricsProvider',
      'metricsProvider.httpHost=[::1]',
    ]

    expect(load({ cfg: lines.join('\n') })).toMatchObject({
      peer: { clientPortAddress: '::1' },
      admin: { address: '::' },
      prometheus: { host: '::1' },
    })
  })

  it('opens the HTTP ports only on loopback if their addresses are empty, as Java does', () => {
    const lines = [
      'dataDir=$',
      'admin.serverAddress=',
      'metricsProvider.className=org.apache.zookeeper.metrics.prometheus.PrometheusMetricsProvider',
      'metricsProvider.httpHost=',
    ]

    expect(load({ cfg: lines.join('\n') })).toMatchObject({
      admin: { address: '127.0.0.1' },
      prometheus: { host: '127.0.0.1' },
    })
  })

  it.each([
    ['secureClientPortAddress=', '127.0.0.1'],
    ['', '0.0.0.0'],
  ])('with the line "%s", has its TLS port on %s', (line, address) => {
    fs.writeFileSync(file, `dataDir=${root}\nsecureClientPort=2281\n${line}`)

    expect(readClientAddresses(file, new Map()).secureClientPortAddress).toBe(address)
  })

  it.for(['dataDir', 'dataLogDir'] as const)('names the garbled %s of Apache', (key, { skip }) => {
    skip(!isAscii(Buffer.from(root)), 'the temporary folder would be garbled too')
    const lines = Object.entries({ dataDir: '$', [key]: `$/${key}/café` })
    const cfg = lines.map((line) => line.join('=')).join('\n')
    expect(load({ cfg }).warnings).toEqual([])

    const garbled = `${root}/${key}/cafÃ©`
    fs.mkdirSync(`${garbled}/version-2`, { recursive: true })
    const configuration = load({ cfg })

    expect(configuration.warnings).toEqual([expect.stringContaining(`its data in ${garbled},`)])
    expect(configuration[key]).toBe(`${root}/${key}/café`)
  })

  it('does not take a folder in ASCII for a garbled one', () => {
    fs.mkdirSync(`${root}/cafe/version-2`, { recursive: true })

    expect(load({ cfg: 'dataDir=$/cafe' }).warnings).toEqual([])
  })

  it('warns that preferIPv4Stack does not close IPv6', () => {
    const cfg = 'dataDir=$\nclientPort=2181'
    const warningsWith = (value: boolean) =>
      load({ cfg }, { JVMFLAGS: `-Djava.net.preferIPv4Stack=${value}` }).warnings

    expect(warningsWith(true)).toEqual([expect.stringContaining('is open to IPv6 too')])
    expect(warningsWith(false)).toEqual([])
  })

  it('may change how many lists of children are cached', () => {
    const cached = (line: string) =>
      requestRules(load({ cfg: `dataDir=$\n${line}\n` }).peer).cachedChildLists
    expect(
      ['', 'maxGetChildrenResponseCacheSize=7', 'maxGetChildrenResponseCacheSize=-1'].map(cached),
    ).toEqual([400, 7, 0])
  })

  it('applies throttles and audit settings, and warns about ignored ones', () => {
    const throttles = 'connection_throttle_tokens=100\nrequest_throttle_max_requests=5\n'
    const others =
      'audit.enable=true\nenableEagerACLCheck=true\nleaderServes=no\n' +
      'snapSizeLimitInKb=1024\nsnapshot.compression.method=gz\n'
    const { peer, warnings } = load({ cfg: `dataDir=$\n${throttles}${others}` })
    expect(peer).toMatchObject({
      auditUser: expect.any(String),
      eagerAclCheck: true,
      leaderServes: false,
      snapSizeLimit: 1 << 20,
    })
    expect(peer).toMatchObject({
      connectionThrottle: { tokens: 100 },
      requestThrottle: { maxRequests: 5 },
    })
    expect(warnings).toEqual([
      expect.stringMatching(/^snapshot\.compression\.method has no effect: /),
    ])
  })

  it('sets electionPortBindRetry', () => {
    expect(load({ cfg: 'dataDir=$\n' }).sockets.electionPortBindRetry).toBe(3)
    expect(
      load({ cfg: 'dataDir=$\nelectionPortBindRetry=20\n' }).sockets.electionPortBindRetry,
    ).toBe(20)
  })

  it('purges only with an interval, and keeps at least three snapshots', () => {
    expect(load({ cfg: 'dataDir=$\n' }).autopurge).toBeNull()
    expect(load({ cfg: 'dataDir=$\nautopurge.purgeInterval=24\n' }).autopurge).toEqual({
      hours: 24,
      retain: 3,
    })
    const few = load({ cfg: 'dataDir=$\nautopurge.purgeInterval=1\nautopurge.snapRetainCount=2\n' })
    expect(few.autopurge).toEqual({ hours: 1, retain: 3 })
    expect(few.warnings).toEqual(['autopurge.snapRetainCount=2 is too few: keeping 3 snapshots'])
  })

  it('has an AdminServer by default', () => {
    const backups = { restoreEnabled: false, interval: 300_000 }
    const usual = {
      address: '0.0.0.0',
      port: 8080,
      isRequired: false,
      commandUrl: '/commands',
      idleTimeout: 30_000,
      backups,
    }
    expect(load({ cfg: 'dataDir=$\n' }).admin).toEqual(usual)
    expect(load({ cfg: 'dataDir=$\nadmin.enableServer=false\n' }).admin).toBeNull()
    const changed = load({
      cfg:
        'dataDir=$\nadmin.serverPort=1\nadmin.serverAddress=127.0.0.1\n' +
        'admin.commandURL=/do\nadmin.idleTimeout=5\n',
    })
    expect(changed.admin).toEqual({
      address: '127.0.0.1',
      port: 1,
      isRequired: true,
      commandUrl: '/do',
      idleTimeout: 5,
      backups,
    })
  })

  it('opens a port for Prometheus when its provider is named', () => {
    const name = 'org.apache.zookeeper.metrics.prometheus.PrometheusMetricsProvider'
    const provider = `metricsProvider.className=${name}\n`
    expect(load({ cfg: 'dataDir=$\n' }).prometheus).toBeNull()
    expect(load({ cfg: `dataDir=$\n${provider}` }).prometheus).toEqual({
      host: '0.0.0.0',
      port: 7000,
      exportJvmInfo: true,
    })
    const changed =
      `${provider}metricsProvider.httpHost=::1\nmetricsProvider.httpPort=9\n` +
      `metricsProvider.exportJvmInfo=false\n`
    expect(load({ cfg: `dataDir=$\n${changed}` }).prometheus).toEqual({
      host: '::1',
      port: 9,
      exportJvmInfo: false,
    })
  })

  it('reads fsync.warningthresholdms with and without the prefix', () => {
    expect(load({ cfg: 'dataDir=$\n' }).peer.fsyncWarningThreshold).toBe(1000)
    expect(
      load({ cfg: 'dataDir=$\nfsync.warningthresholdms=20\n' }).peer.fsyncWarningThreshold,
    ).toBe(20)
    expect(
      load({ cfg: 'dataDir=$\n' }, { JVMFLAGS: '-Dfsync.warningthresholdms=30' }).peer
        .fsyncWarningThreshold,
    ).toBe(30)
  })

  it('warns and uses the default if a property is not a number', () => {
    const { peer, warnings } = load({ cfg: 'dataDir=$\nsnapCount=many\n' })
    expect(peer.snapCount).toBe(100_000)
    expect(warnings).toEqual(['snapCount=many: not a whole number; using 100000'])
  })

  it('may have a single server line', () => {
    const { peer, warnings } = load({ cfg: 'dataDir=$\nclientPort=2181\nserver.7=a:1:2\n' })
    expect(peer).toMatchObject({ ensemble: null, myid: 1n })
    expect(warnings).toEqual(['only one server is specified: running standalone'])
  })

  it('may have its client port in its server line, whatever its number is', () => {
    const line = { cfg: 'dataDir=$\nserver.2=a:1:2;127.0.0.1:2181\n', myid: '2\n' }
    expect(load(line).peer).toMatchObject({
      ensemble: null,
      myid: 1n,
      clientPort: 2181,
      clientPortAddress: '127.0.0.1',
    })
    expect(load({ ...line, myid: '3\n' }).peer.clientPort).toBeNull()
    expect(load({ cfg: line.cfg }).peer.clientPort).toBeNull()
  })
})

describe('the zoo.cfg of an ensemble', () => {
  it('gives members, quorum rule and id', () => {
    const { peer, warnings } = load({ cfg: THREE, myid: '2\n' })
    expect(peer).toMatchObject({ myid: 2n, initLimit: 10, syncLimit: 5, clientPort: 2181 })
    expect(peer.ensemble && formatConfiguration(peer.ensemble)).toBe(
      'server.1=a:2888:3888:participant\nserver.2=b:2888:3888:participant\n' +
        'server.3=c:2888:3888:observer\nversion=0',
    )
    expect(warnings).toEqual([
      'no server failure will be tolerated: at least 3 servers are needed for that',
    ])
  })

  it('may have groups and weights', () => {
    const { peer } = load({
      cfg: `${THREE}server.4=d:1:2\ngroup.1=1:2\ngroup.2=4\nweight.1=2\n`,
      myid: '1',
    })
    expect(peer.ensemble?.verifier.kind).toBe('hierarchical')
  })

  it('may name a file that holds the members', () => {
    const members = 'server.1=a:2888:3888:participant;2191\nserver.2=b:2888:3888:participant;2192\n'
    const { peer } = load({
      cfg: `initLimit=1\nsyncLimit=1\ndataDir=$\ndynamicConfigFile=${dynamic}\n`,
      dynamic: members,
      myid: '2',
    })
    expect(peer.ensemble?.version).toBe(0x100000000n)
    expect(peer).toMatchObject({ clientPort: 2192, clientPortAddress: '0.0.0.0' })
  })

  it('warns if the dynamic file is empty', () => {
    const { warnings } = load({ cfg: `dataDir=$\ndynamicConfigFile=${dynamic}`, dynamic: '' })
    expect(warnings).toEqual([expect.stringContaining('names no servers, so this server runs')])
  })

  it('may be an ensemble of one', () => {
    const { peer } = load({
      cfg: 'initLimit=1\nsyncLimit=1\ndataDir=$\nstandaloneEnabled=false\nserver.1=a:1:2;2181\n',
      myid: '1',
    })
    expect(peer.ensemble?.servers.size).toBe(1)
  })

  it('may have one voter and observers', () => {
    const members = 'standaloneEnabled=false\nserver.1=a:1:2\nserver.2=b:1:2:observer\n'
    const { peer } = load({ cfg: `initLimit=1\nsyncLimit=1\ndataDir=$\n${members}`, myid: '1' })
    expect([...(peer.ensemble?.verifier.votingMembers ?? [])]).toEqual([1n])
  })

  it('may name the client address twice, once as localhost and once as 127.0.0.1', () => {
    const cfg = THREE.replace('a:2888:3888', 'a:2888:3888;127.0.0.1:2181').replace(
      'clientPort=2181',
      'clientPort=2181\nclientPortAddress=localhost',
    )
    expect(load({ cfg, myid: '1' }).peer).toMatchObject({
      clientPort: 2181,
      clientPortAddress: '127.0.0.1',
    })
  })

  it('warns about an even number of voters, a conflicting peerType and ignored keys', () => {
    const { warnings } = load({
      cfg:
        `${THREE}server.4=d:1:2\nserver.5=e:1:2\npeerType=observer\n` +
        `quorum.cnxn.threads.size=1\n`,
      myid: '1',
    })
    expect(warnings).toEqual([
      'quorum.cnxn.threads.size has no effect: this server does all its work in one thread',
      'an ensemble of 4 servers survives no more failures than one of 3: consider an odd number',
      'peerType is observer, but the server line says participant, which counts',
    ])
  })
})

const NAME_A_STORE = "name a PEM, PKCS12 or JKS file with this server's key and certificate"

describe('an invalid configuration', () => {
  const at = (line: number) => `2 $/zoo.cfg:${line}:`
  const cases: readonly (readonly [string, Files, string])[] = [
    [
      'no dataDir',
      { cfg: 'clientPort=2181' },
      '2 $/zoo.cfg: dataDir is not set: add a line dataDir=<folder> that says where the ' +
        'server keeps its data',
    ],
    [
      'an empty dataDir',
      { cfg: 'dataDir=' },
      `${at(1)} dataDir=: the path of the folder is missing`,
    ],
    [
      'a port out of range',
      { cfg: 'dataDir=$\nclientPort=70000' },
      `${at(2)} clientPort=70000: port out of range: choose one from 0 to 65535`,
    ],
    [
      'a number with a unit',
      { cfg: 'dataDir=$\ntickTime=2000ms' },
      `${at(2)} tickTime=2000ms: not a whole number`,
    ],
    [
      'a tick of 0 ms',
      { cfg: 'dataDir=$\n\ntickTime=0' },
      `${at(3)} tickTime=0: a tick must be longer than 0 ms; 2000 is usual`,
    ],
    [
      'yes instead of true',
      { cfg: 'dataDir=$\nstandaloneEnabled=yes' },
      `${at(2)} standaloneEnabled=yes: choose 'true' or 'false'`,
    ],
    [
      'another election algorithm',
      { cfg: 'dataDir=$\nelectionAlg=0' },
      `${at(2)} electionAlg=0: Invalid electionAlg value. Only 3 is supported: remove the line`,
    ],
    [
      'an unknown peer type',
      { cfg: 'dataDir=$\npeerType=boss' },
      `${at(2)} peerType=boss: choose 'participant' or 'observer'`,
    ],
    [
      'session timeouts the wrong way round',
      { cfg: 'dataDir=$\ntickTime=2000\nminSessionTimeout=50000' },
      `${at(3)} minSessionTimeout=50000: minSessionTimeout must not be larger than ` +
        `maxSessionTimeout, but is 50000 and 40000 ms`,
    ],
    [
      'an address without a port',
      { cfg: 'dataDir=$\nclientPortAddress=a' },
      `${at(2)} clientPortAddress=a: clientPortAddress is set but clientPort is not set`,
    ],
    [
      'TLS without a key',
      { cfg: 'dataDir=$\nsecureClientPort=2281' },
      `2 $/zoo.cfg: ssl.keyStore.location is not set: ${NAME_A_STORE}`,
    ],
    [
      'TLS between servers without a key',
      { cfg: 'dataDir=$\nsslQuorum=true' },
      `2 $/zoo.cfg: ssl.quorum.keyStore.location is not set: ${NAME_A_STORE}`,
    ],
    [
      'no members',
      { cfg: 'dataDir=$\nstandaloneEnabled=false' },
      `${at(2)} standaloneEnabled=false: false, but no server line names a participant`,
    ],
    [
      'a server line without an election port',
      { cfg: 'dataDir=$\nserver.1=a:2888' },
      `${at(2)} server.1=a:2888: expected host:quorumPort:electionPort[:participant|observer]`,
    ],
    [
      'the same port for quorum and election',
      { cfg: 'dataDir=$\nserver.1=a:1:1' },
      `${at(2)} server.1=a:1:1: quorum and election port must differ`,
    ],
    [
      'several addresses',
      { cfg: 'dataDir=$\nserver.1=a:1:2|b:1:2' },
      `${at(2)} server.1: several addresses, but multiAddress.enabled is not true: set it, ` +
        `or keep one address`,
    ],
    [
      'an observer of a standalone server',
      { cfg: 'dataDir=$\nserver.1=a:1:2\nserver.2=b:1:2:observer' },
      '2 $/zoo.cfg: observers need an ensemble: name a second participant, ' +
        'or set standaloneEnabled=false',
    ],
    [
      'observers alone',
      { cfg: 'dataDir=$\nserver.1=a:1:2:observer' },
      `${at(2)} no server is a participant: there is nobody to elect a leader`,
    ],
    [
      'an initLimit of 0',
      { cfg: 'dataDir=$\nserver.1=a:1:2\nserver.2=b:1:2\nsyncLimit=5\ninitLimit=0', myid: '1' },
      `${at(5)} initLimit=0: initLimit is not set: an ensemble needs it; ` +
        `initLimit=10 and syncLimit=5 are usual`,
    ],
    [
      'no myid',
      { cfg: THREE },
      "2 $/myid: myid file is missing: write this server's number into it, one of 1, 2, 3",
    ],
    [
      'a myid that is a word',
      { cfg: THREE, myid: 'abc' },
      '2 $/myid: serverid abc is not a number: write one of 1, 2, 3 into it',
    ],
    [
      'a myid without a server line',
      { cfg: THREE, myid: '9' },
      '1 $/myid: my id 9 is not in the list of servers (1, 2, 3): correct it, ' +
        'or add a line server.9=…',
    ],
    [
      'two client ports',
      { cfg: `${THREE.replace('b:2888:3888', 'b:2888:3888;2182')}`, myid: '2' },
      `${at(6)} clientPort=2181: the server line of this server says 0.0.0.0:2182: ` +
        `remove one of the two`,
    ],
    [
      'members in two places',
      { cfg: `dataDir=$\nserver.1=a:1:2\ndynamicConfigFile=${dynamic}`, dynamic: 'server.1=a:1:2' },
      `${at(2)} parameter: server.1 must be in a separate dynamic config file: ` +
        `move it to $/zoo.cfg.dynamic.100000000`,
    ],
    [
      'a static key in the dynamic file',
      { cfg: `dataDir=$\ndynamicConfigFile=${dynamic}`, dynamic: 'server.1=a:1:2\ntickTime=1' },
      '2 $/zoo.cfg.dynamic.100000000:2: Unrecognised parameter: tickTime: only server, ' +
        'group and weight lines belong here',
    ],
    [
      'a version in the dynamic file',
      { cfg: `dataDir=$\ndynamicConfigFile=${dynamic}`, dynamic: 'version=1\nserver.1=a:1:2' },
      "2 $/zoo.cfg.dynamic.100000000:1: dynamic file shouldn't have version inside: " +
        "it is the end of the file's name; remove the line",
    ],
  ]
  it.each(cases)('%s', (_, files, message) => {
    expect(errorOf(files)).toBe(message)
  })

  it('reports all errors at once', () => {
    expect(errorOf({ cfg: 'clientPort=x\ntickTime=y' }).split('\n')).toHaveLength(3)
  })

  it('reports a missing file', () => {
    expect(() => loadConfiguration(`${root}/none.cfg`, {})).toThrow(
      'none.cfg file is missing: create it, or name another one',
    )
  })
})

it.each([
  [5, 1000],
  [1500, 1500],
])('cnxTimeout=%i allows %i ms, which must cover a TLS handshake', (setting, cnxTimeout) => {
  const { peer } = load({ cfg: `${THREE}cnxTimeout=${setting}`, myid: '1' })

  expect(peer.timings).toMatchObject({ cnxTimeout })
})
