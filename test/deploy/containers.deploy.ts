/**
 * Builds the image, and runs it as the compose file and the Kubernetes manifest say. Buildah's
 * chroot isolation takes the place of a container engine, so this also works inside a container.
 */
import { execFileSync } from 'node:child_process'
import fs from 'node:fs'
import path from 'node:path'
import { afterAll, beforeAll, describe, expect, it, onTestFailed } from 'vitest'
import { codeBlock } from '../support/manual.ts'
import { ARCHIVE, CACHE, need } from './manual.ts'
import { eventually, type Host, type Job, leaderAmong, modeOf, Network } from './network.ts'

need({
  'command -v buildah': 'Debian: buildah',
  'command -v debootstrap': 'Debian: debootstrap',
  'command -v kube-apiserver': 'conda-forge: kubernetes-server',
  'command -v kube-controller-manager': 'conda-forge: kubernetes-server',
  'command -v kubectl': 'conda-forge: kubernetes-client',
  'command -v etcd': 'conda-forge: etcd',
  'command -v docker-compose': 'conda-forge: docker-compose',
})

const network = new Network()
const { folder } = network
const installation = `${folder}/package`
const BUILDAH = `buildah --root ${folder}/images --runroot ${folder}/run`
const sh = (script: string) =>
  execFileSync('bash', ['-ec', script], { cwd: folder, encoding: 'utf8', stdio: 'pipe' })
afterAll(() => {
  // Buildah's overlay driver may leave its folder mounted.
  sh('umount images/overlay || true')
  return network.remove()
})

let image: { readonly Entrypoint: string[]; readonly Cmd: string[] }

beforeAll(() => {
  // A stand-in for Node's official image, so that no registry is needed.
  const debian = path.join(CACHE, 'debian-trixie')
  if (!fs.existsSync(debian)) sh(`debootstrap --variant=minbase trixie draft; mv draft '${debian}'`)
  sh(`
    (umask 027; tar -xzf '${ARCHIVE}' --no-same-permissions)
    base=$(${BUILDAH} from scratch); root=$(${BUILDAH} mount $base)
    cp -a '${debian}/.' $root; cp '${process.execPath}' $root/usr/local/bin/node
    chroot $root useradd --uid 1000 node
    ${BUILDAH} config --env PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin $base
    ${BUILDAH} commit --rm --disable-compression $base localhost/base
    cd package
    ${BUILDAH} build --isolation chroot --pull-never --build-arg BASE=localhost/base \\
      -f deploy/Dockerfile -t zookeeper-from-scratch .`)
  image = JSON.parse(sh(`${BUILDAH} inspect zookeeper-from-scratch`)).OCIv1.config
})

interface Spec {
  readonly environment: Readonly<Record<string, string>>
  /** Folders of this machine, by their paths in the container. */
  readonly volumes: Readonly<Record<string, string>>
  readonly user?: string
  readonly command?: readonly string[]
}

class Container {
  readonly host: Host
  private readonly spec: Spec
  private readonly id = sh(`${BUILDAH} from --pull-never zookeeper-from-scratch`).trim()
  private main: Job | undefined

  constructor(host: Host, spec: Spec) {
    this.host = host
    this.spec = spec
    for (const volume of Object.values(spec.volumes)) fs.mkdirSync(volume, { recursive: true })
  }

  start(): void {
    const main = this.exec(...(this.spec.command ?? [...image.Entrypoint, ...image.Cmd]))
    onTestFailed(() => console.log(`--- ${this.host.name}\n${main.output}`))
    this.main = main
  }

  exec(...command: string[]): Job {
    const { environment, volumes, user = 'root' } = this.spec
    const variables = { ...environment, HOSTNAME: this.host.name }
    const mounts = { ...volumes, '/etc/hosts': network.hostsFile }
    return this.host.start(
      ...`${BUILDAH} run --isolation chroot --no-hosts --user ${user}`.split(' '),
      ...Object.entries(variables).map(([name, value]) => `--env=${name}=${value}`),
      ...Object.entries(mounts).map(([inside, outside]) => `--volume=${outside}:${inside}`),
      this.id,
      '--',
      ...command,
    )
  }

  /** Signals the server, and returns how the container ended. The host has its own process ids. */
  async signal(name: 'TERM' | 'KILL') {
    await this.host.run(`kill -${name} ${await this.pidOfServer()}`)
    return this.main?.ended
  }

  async userOfServer(): Promise<string> {
    return (await this.host.run(`stat -c %u:%g /proc/${await this.pidOfServer()}`)).trim()
  }

  private async pidOfServer(): Promise<number> {
    const found = await this.host.run("grep -las '[z]k-server.js' /proc/[0-9]*/cmdline || true")
    return Number(/^\/proc\/(\d+)\/cmdline\n$/.exec(found)?.[1])
  }
}

const hostsOf = (containers: readonly Container[]) => containers.map(({ host }) => host)
const zkCli = (container: Container | undefined, command: string) =>
  container?.exec('zkCli.sh', ...command.split(' ')).succeeded()

async function expectCleanStop(containers: readonly Container[]): Promise<void> {
  for (const container of containers)
    expect(await container.signal('TERM')).toMatchObject({ code: 0 })
}

describe('the image', () => {
  it('runs a standalone server without any variables', async () => {
    const container = new Container(await network.add('alone'), { environment: {}, volumes: {} })
    container.start()
    await eventually('it serves', async () => (await modeOf(container.host)) === 'standalone')
    expect(await container.exec('zkServer.sh', 'status').succeeded()).toContain('Mode: standalone')
    await container.exec('wget', '-qO-', 'http://127.0.0.1:8080/commands/ruok').succeeded()
    await expectCleanStop([container])
  })

  it('runs the compose file, and survives a killed leader and a restart', async () => {
    const compose = sh('docker-compose -f package/deploy/compose.yaml config --format json')
    const services: {
      hostname: string
      environment: Record<string, string>
      volumes: { source: string; target: string }[]
      healthcheck: { test: [string, string] }
    }[] = Object.values(JSON.parse(compose).services)
    const create = (host: Host, { environment, volumes }: (typeof services)[number]) => {
      const folders = volumes.map(({ source, target }) => [target, `${folder}/${source}`])
      return new Container(host, { environment, volumes: Object.fromEntries(folders) })
    }
    const hosts: Host[] = []
    for (const { hostname } of services) hosts.push(await network.add(hostname))
    const containers = services.map((service, i) => create(hosts[i] as Host, service))
    for (const container of containers) container.start()
    const leader = await leaderAmong(hosts)
    await containers[0]?.exec('sh', '-c', services[0]?.healthcheck.test[1] ?? 'false').succeeded()
    expect(await containers[0]?.userOfServer()).toBe('1000:1000')
    await zkCli(containers[0], 'create /before 1')

    const survivors = containers.filter(({ host }) => host !== leader)
    await containers.find(({ host }) => host === leader)?.signal('KILL')
    await leaderAmong(hostsOf(survivors))
    await zkCli(survivors[0], 'create /after 2')
    await expectCleanStop(survivors)

    // New containers, so that only the volumes can have kept the data.
    const renewed = services.map((service, i) => create(hosts[i] as Host, service))
    for (const container of renewed) container.start()
    await leaderAmong(hosts)
    for (const container of renewed)
      expect(await zkCli(container, 'ls /')).toContain('[after, before, zookeeper]')
    await expectCleanStop(renewed)
  })
})

describe('the Kubernetes manifest', () => {
  type Probe = { exec: { command: string[] } }
  /** The StatefulSet as the API server has stored it. */
  let statefulSet: {
    serviceName: string
    replicas: number
    template: {
      spec: {
        securityContext: { runAsUser: number; runAsGroup: number }
        containers: [
          Record<'startupProbe' | 'livenessProbe' | 'readinessProbe', Probe> & {
            command: string[]
            env: { name: string; value: string }[]
          },
        ]
      }
    }
  }

  let host: Host
  const kubectl = (script: string) =>
    host.run(`cd ${installation}; export HOME=${folder} KUBECONFIG=${folder}/kubeconfig\n${script}`)

  it('is accepted by kube-apiserver, with strict validation and restricted pods', async () => {
    host = await network.add('control-plane')
    await kubectl(`
      openssl genrsa -out ${folder}/accounts.key; echo test,test,1,system:masters > ${folder}/tokens
      kubectl config set-cluster test --server https://127.0.0.1:6443 --insecure-skip-tls-verify
      kubectl config set-credentials test --token test
      kubectl config set-context test --cluster test --user test; kubectl config use-context test`)
    host.start('etcd', `--data-dir=${folder}/etcd`)
    host.start(
      'kube-apiserver',
      '--etcd-servers=http://127.0.0.1:2379',
      '--bind-address=127.0.0.1',
      '--advertise-address=10.77.0.250',
      '--service-cluster-ip-range=10.96.0.0/24',
      '--service-account-issuer=https://127.0.0.1',
      `--service-account-key-file=${folder}/accounts.key`,
      `--service-account-signing-key-file=${folder}/accounts.key`,
      `--token-auth-file=${folder}/tokens`,
      `--cert-dir=${folder}/certificates`,
    )
    const restrict = 'kubectl label namespace default pod-security.kubernetes.io/warn=restricted'
    await eventually('kube-apiserver is ready', () => kubectl(restrict).then(() => true))
    await kubectl(codeBlock('containers', 'Kubernetes'))
    expect(sh('find package -name "*.pem"; stat -c %a zookeeper-tls')).toBe('700\n')
    const printed = await kubectl(codeBlock('containers', 'Kubernetes', 1))
    expect(printed.match(/ created$/gm)).toHaveLength(5)
    expect(printed).not.toContain('Warning')
    statefulSet = JSON.parse(await kubectl('kubectl get statefulset zookeeper -o json')).spec
    const misspelt = 'sed s/podManagement/podManagment/ deploy/kubernetes.yaml | kubectl apply -f -'
    await expect(kubectl(misspelt)).rejects.toThrow('unknown field')
  })

  it('is updated with the leader last, and stops no pod while another one is not ready', async () => {
    host.start(
      'kube-controller-manager',
      `--kubeconfig=${folder}/kubeconfig`,
      '--leader-elect=false',
      '--secure-port=0',
      '--controllers=statefulset,serviceaccount',
    )
    // There is no kubelet, so a pod is pending until this test makes it ready.
    const status = { phase: 'Running', conditions: [{ type: 'Ready', status: 'True' }] }
    const patch = `--subresource status --type merge -p '${JSON.stringify({ status })}'`
    const makeReady = (n: number) => kubectl(`kubectl patch pod zookeeper-${n} ${patch}`)
    const ofPods = (field: string) => kubectl(`kubectl get pods -o 'jsonpath={.items[*].${field}}'`)
    await eventually('the pods exist', async () =>
      /-0 .*-1 .*-2/.test(await ofPods('metadata.name')),
    )
    for (const n of [1, 2]) await makeReady(n)
    await kubectl(`
      kubectl set image statefulset/zookeeper zookeeper=next
      kubectl wait '--for=jsonpath={.status.observedGeneration}=2' statefulset/zookeeper`)
    expect(await ofPods('status.phase')).toBe('Pending Running Running')

    // `kubectl exec` needs a kubelet too. This stand-in says that pod 1 leads.
    const loop = kubectl(`
      kubectl() {
        case "$1 $2" in
          'exec pod/zookeeper-1') echo 'Mode: leader' ;;
          exec*) echo 'Mode: follower' ;;
          *) command kubectl "$@" ;;
        esac
      }
      ${codeBlock('containers', 'Update the pods')}`)
    await makeReady(0)
    for (const n of [0, 2, 1]) {
      const isNew = async () => (await ofPods('spec.containers[0].image')).split(' ')[n] === 'next'
      await eventually(`pod ${n} is replaced`, isNew)
      expect((await ofPods('status.phase')).match(/Running/g)).toHaveLength(2)
      await makeReady(n)
    }
    await loop
  })

  /** The pod on this host, after the ensemble has grown to `size` servers. */
  function podOn(host: Host, size = statefulSet.replicas): Container {
    const { serviceName, replicas, template } = statefulSet
    const [{ command, env }] = template.spec.containers
    const { runAsUser, runAsGroup } = template.spec.securityContext
    const environment = Object.fromEntries(env.map(({ name, value }) => [name, value]))
    for (let n = replicas; n < size; n++)
      environment['ZOO_SERVERS'] += ` server.${n + 1}=zookeeper-${n}.${serviceName}:2888:3888;2181`
    sh(`install -d -m 2775 -g ${runAsGroup} ${host.name}`)
    const volumes = { '/data': `${folder}/${host.name}`, '/tls': `${folder}/tls` }
    return new Container(host, {
      command,
      user: `${runAsUser}:${runAsGroup}`,
      environment,
      volumes,
    })
  }
  const pods: Container[] = []

  it('has a command and probes that work with the names of pods and quorum TLS', async () => {
    const { serviceName, replicas, template } = statefulSet
    const [probes] = template.spec.containers
    const { runAsGroup } = template.spec.securityContext
    sh(`mkdir tls; install -m 440 -g ${runAsGroup} zookeeper-tls/* tls`)
    for (let n = 0; n < replicas; n++) pods.push(podOn(await network.add(`zookeeper-${n}`)))
    const passes = async (pod: Container, probe: `${'startup' | 'liveness' | 'readiness'}Probe`) =>
      (await pod.exec(...probes[probe].exec.command).ended).code === 0

    // The first pod starts alone, and before any name is in DNS.
    const [first, ...others] = pods as [Container, ...Container[]]
    expect(await passes(first, 'livenessProbe')).toBe(false)
    first.start()
    await eventually('the first pod has started', () => passes(first, 'startupProbe'))
    expect(await passes(first, 'livenessProbe')).toBe(true)
    expect(await passes(first, 'readinessProbe')).toBe(false)

    for (const { name } of hostsOf(pods)) network.publish(name, `${name}.${serviceName}`)
    for (const pod of others) pod.start()
    await leaderAmong(hostsOf(pods))
    for (const pod of pods) expect(await passes(pod, 'readinessProbe')).toBe(true)
    await zkCli(first, 'create /hello world')
    const plain = await first.exec('sh', '-c', 'echo no-tls-here | nc -w 2 localhost 3888').ended
    expect(plain.code).toBe(0)
    expect(await first.signal('TERM')).toEqual({
      code: 0,
      output: expect.stringContaining('election port: no TLS with 127.0.0.1'),
    })
    await expectCleanStop(others)
  })

  it('grows to five servers, with a quorum while each pod is stopped', async () => {
    for (const pod of pods) pod.start()
    for (const size of [4, 5]) {
      const name = `zookeeper-${size - 1}`
      pods.push(podOn(await network.add(name), size))
      network.publish(name, `${name}.${statefulSet.serviceName}`)
      pods.at(-1)!.start()

      // An earlier election could be won by the new server, which the old pods cannot follow.
      const leader = await leaderAmong(hostsOf(pods))
      const followers = pods.filter(({ host }) => host !== leader)
      for (const pod of [...followers, pods.find(({ host }) => host === leader)!]) {
        const n = pods.indexOf(pod)
        await leaderAmong(hostsOf(pods))
        await expectCleanStop([pod])
        await leaderAmong(hostsOf(pods.filter((other) => other !== pod)))
        pods[n] = podOn(pod.host, size)
        pods[n].start()
      }
    }
    await leaderAmong(hostsOf(pods))
    expect(await zkCli(pods[4], 'get /hello')).toContain('world')
    await expectCleanStop(pods)
  })
})
