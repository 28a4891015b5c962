import fs from 'node:fs'
import net from 'node:net'
import os from 'node:os'
import path from 'node:path'
import { expect, it, onTestFinished, vi } from 'vitest'
import { FolderInUse, lockFolder } from '../../src/node/disk/folder-lock.ts'
import { IS_WINE, WINE_HAS_NO_LOCK } from '../support/platform.ts'

function newFolder(): string {
  const folder = fs.mkdtempSync(path.join(os.tmpdir(), 'zk-lock-'))
  onTestFinished(() => fs.rmSync(folder, { recursive: true, force: true }))
  return folder
}

it('refuses a locked folder until it is unlocked', async ({ skip }) => {
  skip(IS_WINE, WINE_HAS_NO_LOCK)
  const folder = newFolder()
  const unlock = await lockFolder(folder)
  await expect(lockFolder(folder)).rejects.toThrow(FolderInUse)
  unlock()
  onTestFinished(await lockFolder(folder))
})

it('names both settings, because two servers may share either folder', async ({ skip }) => {
  skip(IS_WINE, WINE_HAS_NO_LOCK)
  const folder = newFolder()
  onTestFinished(await lockFolder(folder))

  await expect(lockFolder(folder)).rejects.toThrow('its own dataDir and dataLogDir')
})

it('does not refuse a new folder after a locked one was deleted', async () => {
  const folder = path.join(newFolder(), 'version-2')
  // ext4 gives a new folder the lowest free inode number.
  for (let i = 0; i < 5; i++) {
    fs.mkdirSync(folder)
    onTestFinished(await lockFolder(folder))
    fs.rmdirSync(folder)
  }
  expect(fs.existsSync(folder)).toBe(false)
})

it.runIf(process.platform === 'linux')('uses a socket name that no Node version pads', async () => {
  const listen = vi.spyOn(net.Server.prototype, 'listen')
  onTestFinished(() => listen.mockRestore())
  onTestFinished(await lockFolder(newFolder()))
  expect(listen.mock.calls[0]?.[0]).toHaveLength(108)
})
