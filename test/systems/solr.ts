/**
 * Solr in cloud mode. Its configuration is a few znodes below `/configs`. Each node has an ephemeral znode in `/live_nodes`, and the nodes elect the
 * overseer with sequential znodes in `/overseer_elect`: it alone writes `/collections/NAME/state.json`, which says where each replica is. Each shard
 * elects its leader in the same way.
 */
import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { freePorts } from '../support/servers.ts'
import type { Program, Stage, System } from './stage.ts'

/** Of a node's session, in ms. */
const SESSION = 6000

export const solr: System = {
  title: 'Apache Solr',
  version: '9.8.1',
  uses: 'keeps its configuration and the places of all replicas, and elects its overseer and the leaders of shards',
  artifacts: ['solr-core', 'solr-solrj', 'solr-solrj-zookeeper', 'solr-test-framework'].map(
    (name) => `org.apache.solr:${name}:9.8.1`,
  ),
  disk: 180,
  memory: 2000,
  play,
}

async function play(stage: Stage): Promise<void> {
  const nodes = new Map<number, Program>()
  const ports = await freePorts(2)
  const ask = async (port: number, path: string, body?: unknown) => {
    const post =
      body === undefined
        ? {}
        : {
            method: 'POST',
            headers: { 'content-type': 'application/json' },
            body: JSON.stringify(body),
          }
    const answer = await fetch(`http://127.0.0.1:${port}/solr/${path}`, {
      ...post,
      signal: AbortSignal.timeout(60_000),
    })
    if (!answer.ok) throw new Error(`${path}: ${answer.status} ${await answer.text()}`)
    return answer.json()
  }
  const create = (port: number, name: string, shards: number) =>
    ask(
      port,
      `admin/collections?action=CREATE&name=${name}&numShards=${shards}&replicationFactor=2&collection.configName=films`,
    )
  const overseer = async () =>
    Number(/:(\d+)_solr/.exec((await stage.read('/solr/overseer_elect/leader')) ?? '')?.[1])

  await stage.step('start two nodes', async () => {
    for (const path of ['/solr', '/solr/configs', '/solr/configs/films'])
      await stage.zk.create(path)
    await stage.zk.create('/solr/configs/films/solrconfig.xml', { data: CONFIGURATION })
    await stage.zk.create('/solr/configs/films/schema.xml', { data: SCHEMA })
    for (const port of ports) nodes.set(port, startNode(stage, port))
    await stage.until(
      'both nodes are in /live_nodes',
      async () => (await stage.zk.getChildren('/solr/live_nodes')).children.length === 2,
    )
    return `both have a znode in /live_nodes; the node at port ${await stage.until('there is an overseer', overseer)} is the overseer`
  })

  await stage.step('create a collection', async () => {
    await stage.until('Solr creates it', () => create(ports[0] as number, 'films', 2))
    return `/collections/films/state.json says that ${(await leadersOf(stage)).join(' and ')} lead its two shards`
  })

  const writer = startWriter((id, attempt) =>
    ask(ports[attempt % 2] as number, 'films/update', [{ id }]),
  )

  await stage.step('kill the leader of ZooKeeper', async () => {
    const { killed, leads } = await stage.killLeader()
    await stage.until('Solr creates another collection', () =>
      create(ports[1] as number, 'bills', 1),
    )
    killed.start()
    await stage.ensemble.serving()
    return `server ${leads.sid} follows server ${killed.sid}, and a collection was created with two of three servers`
  })

  await stage.step('kill the overseer', async () => {
    const old = await stage.until('there is an overseer', overseer)
    const begun = performance.now()
    await nodes.get(old)?.kill()
    const next = await stage.until('the other node is the overseer', async () => {
      const now = await overseer()
      return now !== old && now
    })
    const moved = ((performance.now() - begun) / 1000).toFixed(1)
    await stage.until('it leads both shards', async () =>
      (await leadersOf(stage)).every((leader) => leader === next),
    )
    const written = await writer.end()
    await ask(next, 'films/update?commit=true', [])
    const { response } = (await ask(next, 'films/select?q=*:*&rows=0')) as {
      response: { numFound: number }
    }
    if (response.numFound !== written)
      throw new Error(`${written} documents were written, and ${response.numFound} are there`)
    return `the other node took over after ${moved} s (the session lasts ${SESSION / 1000} s) and leads both shards; all ${written} documents that were written meanwhile are there`
  })
}

/** The ports of the nodes that lead the shards of the collection. */
async function leadersOf(stage: Stage): Promise<number[]> {
  interface Replica {
    readonly leader?: string
    readonly node_name: string
  }
  const state = JSON.parse((await stage.read('/solr/collections/films/state.json')) ?? '{}')
  const shards: { replicas: Record<string, Replica> }[] = Object.values(state.films.shards)
  return shards.map(({ replicas }) => {
    const leader = Object.values(replicas).find((replica) => replica.leader === 'true')
    return Number(/:(\d+)_solr/.exec(leader?.node_name ?? '')?.[1])
  })
}

/** Writes document after document until told to end, each as often as it takes; then it tells how many were confirmed. */
function startWriter(write: (id: string, attempt: number) => Promise<unknown>) {
  let isOver = false
  let written = 0
  const work = (async () => {
    for (let attempt = 0; !isOver; attempt++) {
      await write(`${written + 1}`, attempt).then(
        () => written++,
        () => {},
      )
      await new Promise((resolve) => setTimeout(resolve, 50))
    }
    return written
  })()
  return {
    end(): Promise<number> {
      isOver = true
      return work
    },
  }
}

function startNode(stage: Stage, port: number): Program {
  const home = join(stage.folder, `node-${port}`)
  mkdirSync(home)
  const settings = `<str name="host">127.0.0.1</str><int name="hostPort">${port}</int><str name="hostContext">solr</str><int name="zkClientTimeout">${SESSION}</int>`
  writeFileSync(join(home, 'solr.xml'), `<solr><solrcloud>${settings}</solrcloud></solr>`)
  writeFileSync(join(home, 'Node.java'), NODE)
  const options = [
    `-DzkHost=${stage.ensemble.connectString}/solr`,
    '-Dsolr.security.manager.enabled=false',
    `-Dsolr.install.dir=${home}`,
  ]
  return stage.java(`node-${port}`, 512, [...options, join(home, 'Node.java'), home, `${port}`])
}

/** Maven Central has Solr without its start script: this does what that does. */
const NODE = `import org.apache.solr.embedded.*;
public class Node {
  public static void main(String[] args) throws Exception {
    new JettySolrRunner(args[0], JettyConfig.builder().setContext("/solr").setPort(Integer.parseInt(args[1])).useOnlyHttp1(true).build()).start();
    Thread.currentThread().join();
  }
}
`

const CONFIGURATION = `<config><luceneMatchVersion>9.11</luceneMatchVersion><schemaFactory class="ClassicIndexSchemaFactory"/>
<updateHandler class="solr.DirectUpdateHandler2"><updateLog/></updateHandler>
<requestHandler name="/select" class="solr.SearchHandler"/></config>
`

const SCHEMA = `<schema name="films" version="1.6"><uniqueKey>id</uniqueKey>
<fieldType name="string" class="solr.StrField"/><fieldType name="long" class="solr.LongPointField" docValues="true"/>
<field name="id" type="string" required="true"/><field name="_version_" type="long" indexed="false"/></schema>
`
