/**
 * HDFS with two NameNodes, one of which stands by. Beside each runs a failover controller, which looks after it and tries to create the ephemeral znode
 * `/hadoop-ha/NAME/ActiveStandbyElectorLock`. The controller that succeeds makes its NameNode the active one, and writes its address to
 * `ActiveBreadCrumb`. That znode stays: the next controller reads there which NameNode it has to fence before its own may write.
 */
import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { freePorts } from '../support/servers.ts'
import type { Program, Stage, System } from './stage.ts'

const NODES = ['nn1', 'nn2'] as const
/** Of a failover controller's session, in ms. */
const SESSION = 5000

export const hdfs: System = {
  title: 'Apache Hadoop HDFS',
  version: '3.4.1',
  uses: 'elects the active NameNode, and remembers which one has to be fenced',
  artifacts: [
    ...['hadoop-common', 'hadoop-hdfs', 'hadoop-hdfs-client'].map(
      (name) => `org.apache.hadoop:${name}:3.4.1`,
    ),
    'com.fasterxml.jackson.core:jackson-core:2.12.7',
  ],
  disk: 150,
  memory: 2500,
  play,
}

async function play(stage: Stage): Promise<void> {
  const folder = configure(stage, await freePorts(6))
  const nodes = new Map<string, Program>()
  const hadoop = 'org.apache.hadoop'
  const nameNode = `${hadoop}.hdfs.server.namenode.NameNode`
  const controller = `${hadoop}.hdfs.tools.DFSZKFailoverController`
  const settingsOf = (node: string) => ({ classPath: [join(folder, node), folder] })
  const files = (...args: string[]) =>
    stage.tool('files', [`${hadoop}.fs.FsShell`, ...args], settingsOf('nn1'))
  // The controllers write protocol buffers: the name of the NameNode is in them as text.
  const nodeIn = async (znode: string) =>
    /nn[12]/.exec((await stage.read(`/hadoop-ha/cinema/${znode}`)) ?? '')?.[0]
  const active = () => nodeIn('ActiveStandbyElectorLock')

  await stage.step('start two NameNodes and a DataNode', async () => {
    await stage.tool('format', [nameNode, '-format', '-nonInteractive'], settingsOf('nn1'))
    nodes.set('nn1', stage.java('nn1', 300, [nameNode], settingsOf('nn1')))
    // It copies the image from the first one, which has to answer.
    await stage.tool(
      'bootstrap',
      [nameNode, '-bootstrapStandby', '-nonInteractive'],
      settingsOf('nn2'),
    )
    nodes.set('nn2', stage.java('nn2', 300, [nameNode], settingsOf('nn2')))
    stage.java('datanode', 300, [`${hadoop}.hdfs.server.datanode.DataNode`], settingsOf('nn1'))
    return 'both stand by until ZooKeeper decides'
  })

  await stage.step('start their failover controllers', async () => {
    await stage.tool('format-zk', [controller, '-formatZK', '-nonInteractive'], settingsOf('nn1'))
    for (const node of NODES) stage.java(`controller-${node}`, 128, [controller], settingsOf(node))
    return `the one of ${await stage.until('a NameNode is active', () => nodeIn('ActiveBreadCrumb'))} created the lock first, so this NameNode is active`
  })

  await stage.step('write a file', async () => {
    writeFileSync(join(stage.folder, 'film.txt'), FILM)
    await files('-put', join(stage.folder, 'film.txt'), '/film.txt')
    return `${FILM.length} bytes are on the DataNode`
  })

  await stage.step('kill the leader of ZooKeeper', async () => {
    const before = await active()
    const { killed, leads } = await stage.killLeader()
    await files('-mkdir', '/bills')
    killed.start()
    await stage.ensemble.serving()
    if ((await active()) !== before) throw new Error(`${before} was active, and is not any more`)
    return `server ${leads.sid} follows server ${killed.sid}; ${before} stayed active and created a folder`
  })

  await stage.step('kill the active NameNode', async () => {
    const old = await stage.until('a NameNode is active', active)
    const begun = performance.now()
    await nodes.get(old)?.kill()
    const next = await stage.until('the other NameNode is active', async () => {
      const now = await nodeIn('ActiveBreadCrumb')
      return now !== old && now
    })
    const moved = ((performance.now() - begun) / 1000).toFixed(1)
    if ((await files('-cat', '/film.txt')) !== FILM) throw new Error('the file has changed')
    const names = await files('-ls', '-C', '/')
    if (!names.includes('/bills')) throw new Error(`the folder is missing: ${names}`)
    return `its controller gave the lock up, and ${next} was active after ${moved} s; it has the file and the folder`
  })
}

const FILM = 'The third usher has the key.\n'.repeat(1000)

/** Writes the configuration that all share, and for each NameNode which one it is. Gives back the folder. */
function configure(stage: Stage, ports: readonly number[]): string {
  const folder = join(stage.folder, 'configuration')
  const address = (i: number) => `127.0.0.1:${ports[i]}`
  const common = {
    'fs.defaultFS': 'hdfs://cinema',
    'ha.zookeeper.quorum': stage.ensemble.connectString,
    'ha.zookeeper.session-timeout.ms': SESSION,
    'ipc.client.connect.max.retries': 60,
  }
  const site = {
    'dfs.nameservices': 'cinema',
    'dfs.ha.namenodes.cinema': NODES.join(','),
    ...Object.fromEntries(
      NODES.flatMap((node, i) => [
        [`dfs.namenode.rpc-address.cinema.${node}`, address(i * 3)],
        [`dfs.namenode.http-address.cinema.${node}`, address(i * 3 + 1)],
        [`dfs.ha.zkfc.port.cinema.${node}`, ports[i * 3 + 2]],
      ]),
    ),
    'dfs.namenode.shared.edits.dir': `file://${stage.folder}/shared`,
    'dfs.ha.automatic-failover.enabled': true,
    'dfs.ha.tail-edits.period': '1s',
    'dfs.client.failover.proxy.provider.cinema':
      'org.apache.hadoop.hdfs.server.namenode.ha.ConfiguredFailoverProxyProvider',
    // Fencing makes sure that the old NameNode writes no more. Here it was killed already.
    'dfs.ha.fencing.methods': 'shell(/bin/true)',
    'dfs.replication': 1,
    'dfs.permissions.enabled': false,
    'dfs.datanode.data.dir': `file://${stage.folder}/blocks`,
    'dfs.datanode.address': '127.0.0.1:0',
    'dfs.datanode.http.address': '127.0.0.1:0',
    'dfs.datanode.ipc.address': '127.0.0.1:0',
  }
  mkdirSync(join(stage.folder, 'shared'))
  // Hadoop looks for the pages of its web servers, which Maven Central does not have.
  for (const pages of ['hdfs', 'datanode', 'static'])
    mkdirSync(join(folder, 'webapps', pages), { recursive: true })
  for (const node of NODES) {
    const own = {
      'hadoop.tmp.dir': `${stage.folder}/${node}`,
      'dfs.ha.namenode.id': node,
      'dfs.namenode.name.dir': `file://${stage.folder}/${node}/names`,
    }
    mkdirSync(join(folder, node))
    writeFileSync(join(folder, node, 'core-site.xml'), xmlOf(common))
    writeFileSync(join(folder, node, 'hdfs-site.xml'), xmlOf({ ...site, ...own }))
  }
  return folder
}

function xmlOf(settings: Readonly<Record<string, unknown>>): string {
  const properties = Object.entries(settings).map(
    ([name, value]) => `<property><name>${name}</name><value>${value}</value></property>\n`,
  )
  return `<configuration>\n${properties.join('')}</configuration>\n`
}
