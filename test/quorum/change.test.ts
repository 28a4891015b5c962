import { describe, expect, it } from 'vitest'
import {
  changedConfiguration,
  formatConfiguration,
  parseConfiguration,
  roleIn,
} from '../../src/quorum/index.ts'

const three = parseConfiguration(
  'server.1=a:1:2:participant;11\nserver.2=b:1:2:participant;12\nserver.3=c:1:2:participant;13\nversion=5',
)
const NOTHING = { joiningServers: null, leavingServers: null, newMembers: null }

function next(change: Partial<typeof NOTHING> | Record<string, string>, from = three): string {
  return formatConfiguration(changedConfiguration(from, { ...NOTHING, ...change }, 6n))
}

describe('the next configuration', () => {
  it('has the servers that join, without those that leave', () => {
    expect(next({ joiningServers: 'server.4=d:1:2:observer;14', leavingServers: '1, 2' })).toBe(
      'server.3=c:1:2:participant;0.0.0.0:13\nserver.4=d:1:2:observer;0.0.0.0:14\nversion=6',
    )
  })

  it('has the new line of a server that joins once more', () => {
    expect(next({ joiningServers: 'server.3=c:1:2:observer;13', leavingServers: '1' })).toContain(
      'server.3=c:1:2:observer;',
    )
  })

  it('can be given as a whole, with commas or lines, and may then have groups', () => {
    const whole = 'server.7=g:1:2,server.8=h:1:2,group.1=7:8'
    expect(next({ newMembers: whole })).toBe(next({ newMembers: whole.replaceAll(',', '\n') }))
    expect(next({ newMembers: whole })).toContain('group.1=7:8')
  })

  it.each([
    ['joiningServers', 'server.4=d:1:2;14'],
    ['leavingServers', '3'],
    ['newMembers', 'server.7=g:1:2\nserver.8=h:1:2'],
  ])('can be read from a file with a byte-order mark: %s', (field, text) => {
    expect(next({ [field]: `\uFEFF${text}` })).toBe(next({ [field]: text }))
  })

  it.each([
    ['something', 'expected server.N='],
    ['server.4=d:1:2', 'a client port is missing'],
    ['server.4=a:1:9;14', 'a:1 belongs to server 1'],
    ['server.4=d:1:1;14', 'must differ'],
  ])('is refused for %s', (joiningServers, message) => {
    expect(() => next({ joiningServers })).toThrow(message)
  })

  it('an incremental change is refused if there are groups, or if it removes all voters', () => {
    const grouped = parseConfiguration('server.1=a:1:2\nserver.2=b:1:2\ngroup.1=1:2')
    expect(() => next({ leavingServers: '1' }, grouped)).toThrow('listed again')
    expect(() => next({ leavingServers: '1,2,3' })).toThrow('nobody to elect')
    expect(() => next({ leavingServers: 'x' })).toThrow('not a number')
  })
})

it('a server that is in no configuration follows without a vote', () => {
  expect([roleIn(three, 1n), roleIn(three, 9n)]).toEqual(['participant', 'participant'])
  expect(
    roleIn(
      changedConfiguration(three, { ...NOTHING, joiningServers: 'server.1=a:1:2:observer;11' }, 6n),
      1n,
    ),
  ).toBe('observer')
})
