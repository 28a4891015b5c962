/**
 * Dubbo, a framework for remote calls. Each provider of a service has an ephemeral znode in
 * `/dubbo/INTERFACE/providers` (the registry) and one in `/services/APPLICATION` (service
 * discovery). Consumers watch these znodes, and the rules in `/dubbo/config`.
 */
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { System, Testbed } from './testbed.ts'

/** For the registry, in ms. Service discovery always asks for 60 s, and gets 20 ticks. */
const SESSION_TIMEOUT = 6000

export const dubbo: System = {
  title: 'Apache Dubbo',
  version: '3.3.2',
  uses: 'registers the providers of services, and distributes its configuration',
  artifacts: [
    'org.apache.dubbo:dubbo:3.3.2',
    'org.apache.curator:curator-x-discovery:5.7.1',
    'org.apache.zookeeper:zookeeper:3.8.4',
  ],
  disk: 30,
  memory: 1500,
  run,
}

async function run(testbed: Testbed): Promise<void> {
  const classPath = [testbed.compile('dubbo/Cinema.java')]
  writeFileSync(join(testbed.folder, 'logback.xml'), LOGBACK)
  const [first, ...others] = testbed.ensemble.connectString.split(',')
  const url =
    `zookeeper://${first}/org.apache.dubbo.registry.RegistryService` +
    `?backup=${others.join(',')}&session=${SESSION_TIMEOUT}&timeout=60000`
  // Dubbo keeps a cache in the user's home folder.
  const command = [`-Duser.home=${testbed.folder}`, ...OPENS, 'Cinema', url]
  const start = (...args: string[]) =>
    testbed.java(args.join('-'), 256, [...command, ...args], { classPath })
  const consumer = start('consumer')
  /** Waits until the consumer's latest report of this kind has this value. */
  const seen = (kind: string, value: string) =>
    testbed.until(`the consumer reports ${kind}: ${value}`, async () => {
      const lines = readFileSync(consumer.logFile, 'utf8').split('\n')
      return lines.findLast((line) => line.startsWith(`${kind}: `)) === `${kind}: ${value}`
    })
  const providersAre = async (ports: string) => {
    await seen('providers', ports)
    await seen('instances', ports)
    return `the consumer sees ${ports} in the registry and in service discovery`
  }

  const victim = start('provider', '20881')
  await testbed.step('start a consumer and a provider', () => providersAre('[20881]'))

  await testbed.step('kill the leader of ZooKeeper, and start a second provider', async () => {
    const { killed, leads } = await testbed.killLeader()
    start('provider', '20882')
    const providers = await providersAre('[20881, 20882]')
    return `server ${leads.sid} took over from server ${killed.sid}; ${providers}`
  })

  await testbed.step('publish a rule', async () => {
    await testbed.tool('rule', [...command, 'rule', 'timeout=500'], { classPath })
    await seen('rule', 'timeout=500')
    return "the consumer's listener received it"
  })

  await testbed.step('kill the first provider', async () => {
    await victim.kill()
    return providersAre('[20882]')
  })
}

const OPENS = ['java.lang', 'java.math'].map((name) => `--add-opens=java.base/${name}=ALL-UNNAMED`)

const LOGBACK = `<configuration>
  <appender name="log" class="ch.qos.logback.core.ConsoleAppender">
    <encoder><pattern>%d %p %c{0}: %m%n</pattern></encoder>
  </appender>
  <root level="INFO"><appender-ref ref="log"/></root>
</configuration>
`
