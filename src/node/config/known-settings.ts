/**
 * Every setting of ZooKeeper's admin guide, and what becomes of it here. The check at start, the page `docs/settings.md` and a
 * test all read this table, so that no setting is taken without a word.
 */

/**
 * What becomes of a setting:
 * - `works`: as the guide says.
 * - `idle`: it changes nothing here. A server that starts with it says so in its log, once.
 * - `refused`: an operator who sets it counts on a protection that this server does not have, so the server does not start.
 */
export type Support = 'works' | 'idle' | 'refused'

/** One setting, or all whose names begin alike. */
export interface Setting {
  /** As it stands in zoo.cfg; a `*` at the end stands for one of {@link ENDINGS}, or for any ending. */
  readonly name: string
  readonly fate: Support
  /** What it does here, or why it does nothing. */
  readonly text: string
  /** The only name by which Java knows it: a system property, which a line of zoo.cfg cannot set. */
  readonly property?: string
}

const STORE = ['location', 'type', 'password', 'passwordPath']
/** What the `*` of a name stands for. Where nothing is said here, any ending will do. */
export const ENDINGS: Readonly<Record<string, readonly string[]>> = {
  'connection_throttle_*': [
    ...[
      'tokens',
      'fill_time',
      'fill_count',
      'freeze_time',
      'drop_increase',
      'drop_decrease',
      'decrease_ratio',
    ],
    ...['weight_enabled', 'global_session_weight', 'renew_session_weight', 'local_session_weight'],
  ],
  'ssl.keyStore.*': STORE,
  'ssl.trustStore.*': STORE,
}

/** Headings of the guide that are not the name of the setting below them: a line with such a name has no effect, in Java neither. */
export const HEADINGS: Readonly<Record<string, string>> = {
  requestThrottleLimit: 'request_throttle_max_requests',
  requestThrottleStallTime: 'request_throttle_stall_time',
  requestThrottleDropStale: 'request_throttle_drop_stale',
  requestStaleLatencyCheck: 'request_stale_latency_check',
  requestStaleConnectionCheck: 'request_stale_connection_check',
  throttledOpWaitTime: 'throttled_op_wait_time',
  connectionMaxTokens: 'connection_throttle_tokens',
  connectionTokenFillTime: 'connection_throttle_fill_time',
  connectionTokenFillCount: 'connection_throttle_fill_count',
  connectionFreezeTime: 'connection_throttle_freeze_time',
  connectionDropIncrease: 'connection_throttle_drop_increase',
  connectionDropDecrease: 'connection_throttle_drop_decrease',
  connectionDecreaseRatio: 'connection_throttle_decrease_ratio',
  maxTimeToWaitForEpoch: 'leader.maxTimeToWaitForEpoch',
  maxConcurrentSnapSyncs: 'leader.maxConcurrentSnapSyncs',
  maxConcurrentDiffSyncs: 'leader.maxConcurrentDiffSyncs',
  advancedFlowControlEnabled: 'netty.advancedFlowControl.enabled',
  'outstandingHandshake.limit': 'netty.server.outstandingHandshake.limit',
}

type Rows = Readonly<Record<string, string>>

function works(rows: Rows): readonly Setting[] {
  return Object.entries(rows).map(([name, text]) => ({ name, fate: 'works', text }))
}

/** Settings that Java reads from its command line alone. */
function properties(rows: Rows): readonly Setting[] {
  return Object.entries(rows).map(([name, text]) => ({ name, fate: 'works', text, property: name }))
}

function idle(text: string, ...names: readonly string[]): readonly Setting[] {
  return names.map((name) => ({ name, fate: 'idle', text }))
}

function refused(text: string, ...names: readonly string[]): readonly Setting[] {
  return names.map((name) => ({ name, fate: 'refused', text }))
}

const ONE_THREAD = 'this server does all its work in one thread'
const WATCHES = 'this server has only one way to store watches'
const PROTECTION =
  'this server does not have this protection: if you can do without it, remove the line'

/** The table, in the order of the page. */
export const KNOWN_SETTINGS: readonly {
  readonly title: string
  readonly settings: readonly Setting[]
}[] = [
  {
    title: 'Files',
    settings: [
      ...works({
        dataDir: 'the folder for the snapshots, the epoch files and `myid`',
        dataLogDir: 'the folder for the transaction log; the default is `dataDir`',
        'datadir.autocreate':
          '`false`: the server does not start if the folder `dataDir` or `dataLogDir` does not exist. The environment variable `ZOO_DATADIR_AUTOCREATE_DISABLE=1` does the same',
        'db.autocreate':
          '`false`: a server that starts empty does not vote until it has received the data from a leader. To let the server vote at once, create a file called `initialize` in `dataDir`',
        preAllocSize: 'a log file grows in steps of this size, in KiB',
        snapCount:
          'the server begins a snapshot after at most this many transactions. If it is still writing the last one, it finishes that first',
        snapSizeLimitInKb:
          'the server also takes a snapshot when the log has grown by this many KiB; the default is 4 GiB, and 0 means no limit',
        'snapshot.trust.empty':
          '`true`: the server starts even if it has a log but no snapshot. This can happen after an upgrade from ZooKeeper 3.4',
        commitLogCount:
          'how many committed transactions the server keeps in memory. It sends these to servers that need to catch up',
        snapshotSizeFactor:
          'the leader sends the missing part of the log to a server that has fallen behind. This factor limits the size of that part, relative to the size of a snapshot. Above the limit, the leader sends a snapshot instead',
        forceSync:
          '`no`: the server acknowledges a write before it is safely on disk. A power failure can then lose confirmed writes',
        'fsync.warningthresholdms':
          'the server warns you if writing the log to disk takes more than this many ms',
        'autopurge.snapRetainCount':
          'how many snapshots the server keeps when it deletes old ones; at least 3',
        'autopurge.purgeInterval':
          'how often the server deletes old snapshots and logs, in hours; 0 means never',
      }),
      ...idle(
        'the server starts a new log file with each snapshot; set `snapSizeLimitInKb` to get smaller log files',
        'txnLogSizeLimitInKb',
      ),
      ...idle(
        'this server writes snapshots without compression, but it can read compressed ones',
        'snapshot.compression.method',
      ),
      ...idle(
        'the maximum size of a log record is always 2 MiB or twice `jute.maxbuffer`, whichever is larger',
        'jute.maxbuffer.extrasize',
      ),
      ...idle('only ZooKeeper’s own tests need this setting', 'forceSnapshotSync'),
      ...idle(
        'this server always writes all waiting transactions to disk together',
        'flushDelay',
        'maxWriteQueuePollTime',
        'maxBatchSize',
      ),
      ...idle(
        'this server writes snapshots in the format of ZooKeeper 3.8, but leaves out the optional digest',
        'digest.enabled',
        'serializeLastProcessedZxid.enabled',
      ),
      ...idle(
        'when a session ends, its last transaction lists the znodes to delete, unless the list would be too long',
        'closeSessionTxn.enabled',
      ),
    ],
  },
  {
    title: 'Clients',
    settings: [
      ...works({
        clientPort: 'the port for clients',
        clientPortAddress:
          'the address on which the server opens `clientPort`; the default is all addresses of the machine',
        secureClientPort: 'the port for clients that use TLS',
        secureClientPortAddress:
          'the address on which the server opens `secureClientPort`; the default is all addresses of the machine',
        clientPortListenBacklog: 'how many new connections may wait for the server to accept them',
        'client.portUnification': '`true`: `clientPort` accepts connections with and without TLS',
        tickTime: 'the length of a tick, in ms; some other settings are given in ticks',
        minSessionTimeout: 'the shortest session timeout, in ms; the default is two ticks',
        maxSessionTimeout: 'the longest session timeout, in ms; the default is twenty ticks',
        maxClientCnxns:
          'how many connections clients may open from one IP address; 0 means no limit',
        maxCnxns: 'the maximum total number of connections; 0 means no limit',
        clientTcpKeepAlive:
          '`true`: the operating system probes idle connections to clients. The probes detect dead connections, and keep firewalls from closing healthy connections',
        globalOutstandingLimit: 'how many requests may be under way before clients have to wait',
        largeRequestThreshold: 'a request counts as large if it has more bytes than this',
        largeRequestMaxBytes:
          'the maximum total size of all large requests in progress, in bytes. If a request would exceed this limit, the server disconnects the client',
        enforceQuota: '`true`: the server refuses a write that would exceed a hard quota',
        extendedTypesEnabled: '`true`: clients may create znodes with a time to live (TTL)',
        localSessionsEnabled:
          '`true`: a new session is local, which means that only the client’s own server knows about it',
        localSessionsUpgradingEnabled:
          '`true`: a local session becomes a global one when its client creates an ephemeral znode',
        '4lw.commands.whitelist':
          'the four-letter words that the server answers, separated by commas; `*` means all of them',
        enableEagerACLCheck:
          '`true`: each server checks access lists itself, and refuses a forbidden write without asking the leader',
        maxGetChildrenResponseCacheSize:
          'for how many znodes the server caches its answer to `getChildren`; 0 means none. The cache holds at most 16 MiB',
        'connection_throttle_*':
          'these settings limit how many clients may begin or resume a session in a given time; `connection_throttle_tokens` turns the limit on',
        request_throttle_max_requests:
          'how many requests the server handles at the same time. Further requests have to wait. A value of 0 means no limit',
        request_throttle_drop_stale:
          '`false`: the server carries out a waiting request even if it has become stale. The next two settings define when a request is stale',
        request_stale_latency_check:
          '`true`: a request is stale when it has waited for longer than the session timeout',
        request_stale_connection_check:
          '`false`: when a client disconnects, its waiting requests do not become stale',
        throttled_op_wait_time:
          'the longest time that a request may wait, in ms. If a request waits longer, the server refuses it with `THROTTLEDOP`. A value of 0 means no limit',
      }),
      ...properties({
        'jute.maxbuffer': 'the maximum length of a request, in bytes',
        'readonlymode.enabled':
          '`true`: a server that has no quorum still answers reads, but only for clients that accept old data. You must also set `localSessionsEnabled=true`',
        'znode.container.checkIntervalMs':
          'how often the server looks for containers and TTL znodes that it can delete, in ms',
        'znode.container.maxPerMinute':
          'the maximum number of containers and TTL znodes that the server deletes per minute',
        'znode.container.maxNeverUsedIntervalMs':
          'how many ms the server keeps a container that has never had a child; 0 means forever',
      }),
      ...idle(
        'the server always handles a waiting request as soon as it can',
        'request_throttle_stall_time',
      ),
      ...idle(
        'when the server shuts down, it does not handle the requests that are still waiting',
        'request_throttler.shutdownTimeout',
      ),
      ...idle('this server does not count requests by path', 'pathStats.*'),
      ...idle(
        'this server treats TTL znodes from ZooKeeper 3.5.3 as ephemeral, so you need to recreate them',
        'emulate353TTLNodes',
      ),
      ...idle('this server does not cache its answers to `getData`', 'maxResponseCacheSize'),
      ...idle(
        WATCHES,
        'watchManagerName',
        'watcherCleanThreadsNum',
        'watcherCleanThreshold',
        'watcherCleanIntervalInSeconds',
      ),
      ...idle(WATCHES, 'maxInProcessingDeadWatchers', 'bitHashCacheSize'),
      ...idle(
        'this server has only one way to handle connections',
        'serverCnxnFactory',
        'nio.*',
        'netty.*',
        'intBufferStartingSizeBytes',
      ),
      ...idle(ONE_THREAD, 'commitProcessor.*'),
    ],
  },
  {
    title: 'Ensemble',
    settings: [
      ...works({
        'server.N': 'the address, ports and role (`participant` or `observer`) of server N',
        'group.N': 'the numbers of the servers in voting group N, separated by colons',
        'weight.N': 'the weight of server N’s vote',
        dynamicConfigFile: 'a separate file for the `server`, `group` and `weight` lines',
        initLimit: 'how many ticks a server may take to connect to the leader and get its data',
        syncLimit:
          'how many ticks may pass without contact between the leader and a server. After that, the leader drops the server, and the server looks for a new leader',
        electionAlg: 'the number of the election algorithm; only algorithm 3 still exists',
        peerType:
          '`participant` or `observer`. If this setting conflicts with the `server` line, that line takes precedence',
        standaloneEnabled:
          '`false`: a single server runs as an ensemble of one, so you can add more servers later',
        reconfigEnabled:
          '`true`: clients with the necessary permissions can add and remove servers while the ensemble is running',
        quorumListenOnAllIPs:
          '`true`: the server listens for other servers on all addresses of this machine',
        'multiAddress.enabled': '`true`: a `server` line may contain several addresses',
        electionPortBindRetry:
          'how many times the server tries to open its election port if the port is taken; 0 means no limit',
        tcpKeepAlive: '`true`: the operating system probes idle connections between servers',
        observerMasterPort:
          'the port on which followers accept connections from observers. This reduces the number of connections to the leader',
        leaderServes: '`no`: the leader does not accept clients',
        cnxTimeout:
          'how long this server may take to connect to the election port of another server, in ms',
        quorumCnxnTimeoutMs:
          'how many ms this server waits for a newly connected server to send its id; the default is `syncLimit`',
        'fastleader.minNotificationInterval':
          'how many ms a server waits during an election before it resends its vote. The wait doubles with each attempt',
        'fastleader.maxNotificationInterval':
          'the longest time that a server waits before it resends its vote, in ms',
        'leader.maxTimeToWaitForEpoch':
          'how long a new leader waits for a quorum to follow it, in ms; the default is `initLimit`',
        connectToLearnerMasterLimit:
          'how many ticks a server may take to connect to the leader; the default is `initLimit`',
        leaderConnectDelayDuringRetryMs:
          'the time between two attempts to connect to the leader, in ms',
        'observer.election.DelayMs':
          'before it looks for a new leader, an observer waits for a random time of up to this many ms',
        'observer.reconnectDelayMs':
          'the maximum length of a second random delay, in ms. This delay is added to the one from `observer.election.DelayMs`',
        'messageTracker.Enabled':
          '`true`: when the leader loses a follower or an observer, it logs a warning. The warning lists the last packets exchanged with that server',
        'messageTracker.BufferSize':
          'the number of packets to include in the warning (see `messageTracker.Enabled`); the default is 10',
      }),
      ...idle(
        'an ensemble of two always needs both servers: if one server is down, the other one does not serve clients',
        'oraclePath',
      ),
      ...idle(
        'an observer always keeps a log and snapshots',
        'syncEnabled',
        'observer.syncEnabled',
      ),
      ...idle(
        'the leader sends snapshots to at most ten observers at a time, and the others have to wait',
        'leader.maxConcurrentSnapSyncs',
      ),
      ...idle(
        'the leader sends missing transactions in small batches, so any number of servers can join at the same time',
        'leader.maxConcurrentDiffSyncs',
      ),
      ...idle(
        'if another server has several addresses, this server uses the first one that answers',
        'multiAddress.reachabilityCheckEnabled',
        'multiAddress.reachabilityCheckTimeoutMs',
      ),
      ...idle(
        ONE_THREAD,
        'leader.closeSocketAsync',
        'learner.closeSocketAsync',
        'learner.asyncSending',
        'quorum.cnxn.threads.size',
      ),
      ...idle(
        ONE_THREAD,
        'forward_learner_requests_to_commit_processor_disabled',
        'follower.skipLearnerRequestToNextProcessor',
      ),
    ],
  },
  {
    title: 'Access',
    settings: [
      ...works({
        skipACL: '`yes`: the server ignores access lists, and every client may do anything',
        superUser: 'a SASL user who has all permissions (a superuser)',
        'superUser.*': 'an additional SASL superuser',
        'authProvider.*':
          'the classes that check the identity of clients. You can use only the classes that come with ZooKeeper: SASL, X509, Digest, IP and Ensemble',
        ensembleAuthName:
          'the names of this ensemble. If a client uses the `ensemble` scheme and supplies another name, the server disconnects the client',
        'DigestAuthenticationProvider.enabled': '`false`: clients cannot use the `digest` scheme',
        'DigestAuthenticationProvider.digestAlg':
          'the hash algorithm for passwords in the `digest` scheme: SHA1 or SHA-256',
        'DigestAuthenticationProvider.superDigest':
          'the name and password digest of a superuser, written as `user:digest`',
        'X509AuthenticationProvider.superUser':
          'a client whose certificate has this subject name is a superuser',
        'SASLAuthenticationProvider.superPassword': 'the password of the SASL user `super`',
        sessionRequireClientSASLAuth: '`true`: clients have to identify themselves with SASL',
        'enforce.auth.enabled': '`true`: clients have to identify themselves',
        'enforce.auth.schemes':
          'a comma-separated list of authentication schemes. With `enforce.auth.enabled`, each client must use one of them',
        allowSaslFailedClients: '`true`: a client stays connected even if its SASL login fails',
        letAnySaslUserDoX: 'in access lists, this id stands for every SASL user',
        'sasl.serverconfig':
          'the section of the JAAS file that lists the users; the default is `Server`',
        'quorum.auth.enableSasl':
          '`true`: the servers can log in to each other with a password (SASL, DIGEST-MD5). Add this setting to the `zoo.cfg` of every server before you use the next two settings',
        'quorum.auth.learnerRequireSasl':
          '`true`: this server logs in when it connects to another server',
        'quorum.auth.serverRequireSasl':
          '`true`: this server refuses other servers that do not log in',
        'quorum.auth.learner.saslLoginContext':
          'the section of the JAAS file that holds this server’s name and password; the default is `QuorumLearner`',
        'quorum.auth.server.saslLoginContext':
          'the section of the JAAS file that says which servers may log in; the default is `QuorumServer`',
      }),
      ...idle(
        'this server does not support Kerberos, and refuses a JAAS file that asks for it',
        'kerberos.*',
        'quorum.auth.kerberos.servicePrincipal',
      ),
      ...idle(
        'this server always uses the address from which the client connects, and ignores the header `X-Forwarded-For`',
        'IPAuthenticationProvider.usexforwardedfor',
      ),
    ],
  },
  {
    title: 'TLS',
    settings: [
      ...works({
        sslQuorum: '`true`: the connections between the servers use TLS',
        portUnification: '`true`: other servers may connect with or without TLS',
        'ssl.keyStore.*':
          "the location, type and password of the file (PEM or PKCS12) that contains this server's key and certificate",
        'ssl.trustStore.*': 'the PEM file with the certificates that this server trusts',
        'ssl.protocol': 'the version of TLS: TLSv1.2 or TLSv1.3',
        'ssl.enabledProtocols': 'the versions of TLS that may be used: TLSv1.2, TLSv1.3 or both',
        'ssl.clientAuth': 'whether a client needs a certificate: `need`, `want` or `none`',
        'ssl.hostnameVerification':
          '`false`: the server does not check whether a certificate belongs to the host that presents it',
        'client.certReload':
          '`true`: the server picks up new certificates for the client port without being restarted',
        sslQuorumReloadCertFiles:
          '`true`: the server picks up new certificates for server-to-server connections without being restarted',
        'netty.server.outstandingHandshake.limit':
          'how many TLS handshakes may be under way at the same time. The server disconnects any further clients',
        'ssl.handshakeDetectionTimeoutMillis':
          'how long a new connection may take to begin its TLS handshake, in ms',
      }),
      ...idle(
        'this server never looks up the host name of an IP address',
        'ssl.allowReverseDnsLookup',
      ),
      ...idle(
        'this server uses the TLS implementation that is part of Node',
        'ssl.sslProvider',
        'fips-mode',
      ),
      ...refused(
        PROTECTION,
        'ssl.ciphersuites',
        'ssl.crl',
        'ssl.ocsp',
        'ssl.context.supplier.class',
        'ssl.authProvider',
        'ssl.clientHostnameVerification',
      ),
    ],
  },
  {
    title: 'Monitoring',
    settings: [
      ...works({
        'admin.enableServer':
          '`false`: the server starts without the AdminServer, its HTTP interface for queries and backups',
        'admin.serverAddress':
          'the address of the AdminServer; the default is all addresses of the machine',
        'admin.serverPort':
          'the port of the AdminServer. The default is 8080. If you have not set a port and 8080 is taken, the server starts without the AdminServer',
        'admin.idleTimeout': 'how long a connection to the AdminServer may be idle, in ms',
        'admin.commandURL':
          'the path at which the AdminServer offers its commands; the default is `/commands`',
        'admin.snapshot.enabled': '`false`: the AdminServer does not make backups',
        'admin.restore.enabled':
          '`true`: a client with all permissions on the root znode can restore a backup over HTTP. In ZooKeeper 3.9 this is the default',
        'admin.rateLimiterIntervalInMS':
          'the minimum time between two backups, in ms. The same limit applies to restores',
        'metricsProvider.className':
          'set this to `org.apache.zookeeper.metrics.prometheus.PrometheusMetricsProvider` to open a port for Prometheus',
        'metricsProvider.httpHost': 'the address on which the server opens the port for Prometheus',
        'metricsProvider.httpPort': 'the port number for Prometheus; the default is 7000',
        'metricsProvider.exportJvmInfo':
          '`false`: the server leaves out the metrics about its own process',
        'audit.enable':
          '`true`: the server logs which user changed what, from which address, and whether the change succeeded. The format is the same as in ZooKeeper',
      }),
      ...idle('audit messages go to the server’s log', 'audit.impl.class'),
      ...idle('the AdminServer does not support TLS', 'admin.needClientAuth'),
      ...refused(
        'the AdminServer does not support TLS: remove the line',
        'admin.portUnification',
        'admin.forceHttps',
      ),
      ...idle('this server does not run on a JVM', 'jvm.pause.*'),
      ...idle(
        'this server updates its metrics without a queue',
        'metricsProvider.numWorkerThreads',
        'metricsProvider.maxQueueSize',
      ),
      ...idle(
        'this server updates its metrics without a queue',
        'metricsProvider.workerShutdownTimeoutMs',
      ),
    ],
  },
]
