/** Starts real servers and the web page that shows them. */
import fs from 'node:fs'
import os from 'node:os'
import path from 'node:path'
import { LocalCluster } from '../../src/cli/ensemble.ts'
import { LiveBackend } from '../../src/cli/live/backend.ts'
import { LivePage } from '../../src/cli/live/server.ts'

export interface LiveEnsemble {
  readonly ensemble: LocalCluster
  readonly backend: LiveBackend
  readonly page: LivePage
  /** Ends the page and the servers, and deletes what they wrote. */
  readonly close: () => Promise<void>
}

/** Starts this many servers, with client ports from `port` up, and serves their page. */
export async function openLiveEnsemble(participants: number, port: number): Promise<LiveEnsemble> {
  const folder = fs.mkdtempSync(path.join(os.tmpdir(), 'zk-live-'))
  const ensemble = await LocalCluster.prepare({
    participants,
    observers: 0,
    folder,
    port,
    fresh: true,
  })
  ensemble.startAll()
  const backend = new LiveBackend(ensemble.connectString, ensemble)
  const page = await LivePage.open(backend)
  const close = async () => {
    page.close()
    await Promise.all([backend.close(), ensemble.stopAll()])
    fs.rmSync(folder, { recursive: true, force: true })
  }
  return { ensemble, backend, page, close }
}
