/** Checks this machine, and packs the archive that all checks start from. */
import { execFileSync, spawnSync } from 'node:child_process'
import fs from 'node:fs'
import path from 'node:path'
import { ARCHIVE, ROOT } from './manual.ts'

/** The programs that the checks need, and where to get them. */
const PROGRAMS = {
  ip: 'Debian: iproute2',
  sshd: 'Debian: openssh-server',
  openssl: 'Debian: openssl',
  buildah: 'Debian: buildah',
  debootstrap: 'Debian: debootstrap',
  prometheus: 'Debian: prometheus',
  'systemd-analyze': 'Debian: systemd',
  'kube-apiserver': 'conda-forge: kubernetes-server',
  kubectl: 'conda-forge: kubernetes-client',
  etcd: 'conda-forge: etcd',
  'docker-compose': 'conda-forge: docker-compose',
}

export function setup(): void {
  if (process.platform !== 'linux' || process.getuid?.() !== 0)
    throw new Error('These checks create namespaces, so run them as root on Linux')
  const fails = (command: string) => spawnSync('sh', ['-c', command]).status !== 0
  const missing = Object.entries(PROGRAMS)
    .filter(([name]) => fails(`command -v ${name}`))
    .map(([name, source]) => `${name} (${source})`)
  if (fails("/usr/bin/python3 -c 'import kazoo, puresasl'"))
    missing.push('kazoo with SASL (Debian: python3-kazoo python3-pure-sasl)')
  if (fails('PATH=/usr/local/bin:/usr/bin command -v node'))
    missing.push('node in /usr/bin or /usr/local/bin, where other users can run it')
  if (missing.length > 0) throw new Error(`These checks need:\n  ${missing.join('\n  ')}`)

  const folder = path.dirname(ARCHIVE)
  fs.mkdirSync(folder, { recursive: true })
  const args = ['pack', '--silent', '--pack-destination', folder]
  const printed = execFileSync('npm', args, { cwd: ROOT, encoding: 'utf8' })
  fs.renameSync(path.join(folder, printed.trim().split('\n').at(-1) as string), ARCHIVE)
}
