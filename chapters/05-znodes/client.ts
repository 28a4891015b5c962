/** A real client for the servers of `npm start`. Give it their addresses if yours differ. */
import { createClient } from '../../src/index.ts'

const zk = createClient({ servers: process.argv[2] ?? '127.0.0.1:2181,127.0.0.1:2182' })
await zk.create('/tickets', { data: '40', mode: 'EPHEMERAL' })

const { data, stat } = await zk.getData('/tickets')
const left = Number(String(data)) - 1
await zk.setData('/tickets', String(left), { version: stat.version })

console.log(`${left} tickets are left`)
await zk.close()
