import { type ACL, Perms } from '../../src/wire/index.ts'
import { same } from '../support/check.ts'
import { outcomes, PreparingLeader, sessionOf } from '../support/check-requests.ts'
import type { Checks } from '../support/exercise.ts'

const without = (perm: number): readonly ACL[] => [
  { perms: Perms.ALL & ~perm, id: { scheme: 'world', id: 'anyone' } },
]

export const checks: Checks = {
  'a write is checked against the results of all earlier writes'() {
    const because = 'writes are applied in the order in which they were prepared'

    outcomes(
      [{ create: '/a' }, { set: '/a', version: 0 }, ['ben', { set: '/a', version: 0 }]],
      ['create /a', 'set /a to version 1', 'BADVERSION'],
      because,
    )
    outcomes(
      [{ create: '/a' }, 'apply', { set: '/a', version: 0 }, ['ben', { set: '/a', version: 0 }]],
      ['create /a', 'set /a to version 1', 'BADVERSION'],
      because,
    )
    outcomes(
      [{ create: '/a' }, { set: '/a' }, { set: '/a', version: 1 }],
      ['create /a', 'set /a to version 1', 'set /a to version 2'],
      because,
    )

    outcomes(
      [{ create: '/a' }, { delete: '/a' }, { set: '/a' }],
      ['create /a', 'delete /a', 'NONODE'],
      because,
    )
    outcomes(
      [{ create: '/a' }, 'apply', { delete: '/a' }, { delete: '/a' }],
      ['create /a', 'delete /a', 'NONODE'],
      because,
    )
    outcomes(
      [{ create: '/a' }, 'apply', { set: '/a', version: 0 }, { delete: '/a', version: 0 }],
      ['create /a', 'set /a to version 1', 'BADVERSION'],
      because,
    )

    outcomes(
      [{ create: '/a' }, { delete: '/a' }, { create: '/a' }, { set: '/a', version: 0 }],
      ['create /a', 'delete /a', 'create /a', 'set /a to version 1'],
      because,
    )
  },

  'the transaction contains the znode’s new version number'() {
    const because =
      'when a server applies the transaction, it writes exactly what the transaction says, ' +
      'without checking anything'
    outcomes(
      [{ create: '/a' }, { set: '/a' }, { set: '/a' }, 'apply', { set: '/a' }],
      ['create /a', 'set /a to version 1', 'set /a to version 2', 'set /a to version 3'],
      because,
    )
    outcomes(
      [{ create: '/a' }, 'apply', { set: '/a', version: 0 }],
      ['create /a', 'set /a to version 1'],
      because,
    )
  },

  'a refused request changes nothing'() {
    outcomes(
      [
        { create: '/a' },
        { set: '/a', version: 7 },
        { set: '/a', version: 0 },
        { delete: '/a', version: 7 },
        { delete: '/a', version: 1 },
      ],
      ['create /a', 'BADVERSION', 'set /a to version 1', 'BADVERSION', 'delete /a'],
      'after a refusal, the next request must see the same znodes and versions as before',
    )
  },

  'a znode with children cannot be deleted'() {
    const because =
      '/a can be deleted only if it will have no children after all earlier ' +
      'transactions have been applied'
    outcomes(
      [{ create: '/a' }, { create: '/a/b' }, { delete: '/a' }],
      ['create /a', 'create /a/b', 'NOTEMPTY'],
      because,
    )
    outcomes(
      [{ create: '/a' }, { create: '/a/b' }, 'apply', { delete: '/a' }],
      ['create /a', 'create /a/b', 'NOTEMPTY'],
      because,
    )
    outcomes(
      [{ create: '/a' }, { create: '/a/b' }, 'apply', { delete: '/a/b' }, { delete: '/a' }],
      ['create /a', 'create /a/b', 'delete /a/b', 'delete /a'],
      because,
    )
    outcomes(
      [
        { create: '/a' },
        { create: '/a/b' },
        { create: '/a/c' },
        { delete: '/a/b' },
        { delete: '/a' },
      ],
      ['create /a', 'create /a/b', 'create /a/c', 'delete /a/b', 'NOTEMPTY'],
      because,
    )
  },

  'deleting a znode requires permission on its parent, but writing requires permission on the znode itself'() {
    outcomes(
      [{ create: '/a', acl: without(Perms.DELETE) }, { create: '/a/b' }, { delete: '/a/b' }],
      ['create /a', 'create /a/b', 'NOAUTH'],
      'the access list of /a does not allow any client to delete children',
    )
    outcomes(
      [{ create: '/a', acl: without(Perms.DELETE) }, { delete: '/a' }],
      ['create /a', 'delete /a'],
      'permission to delete /a comes from the access list of the root, not from the list of /a',
    )
    outcomes(
      [{ create: '/a', acl: without(Perms.WRITE) }, { set: '/a' }],
      ['create /a', 'NOAUTH'],
      'the access list of /a does not let any client write to /a',
    )
    outcomes(
      [{ create: '/a', acl: without(Perms.WRITE) }, { create: '/a/b' }, { set: '/a/b' }],
      ['create /a', 'create /a/b', 'set /a/b to version 1'],
      'a child does not inherit the access list of its parent',
    )
  },

  'if a request fails several checks, the client gets the error from the first one'() {
    const because = 'clients expect this order of checks (see “What your code must guarantee”)'
    outcomes(
      [{ delete: '/a' }, { delete: '/a/b' }, { set: '/a', version: 3 }],
      ['NONODE', 'NONODE', 'NONODE'],
      because,
    )
    outcomes(
      [{ create: '/a', acl: without(Perms.DELETE) }, { delete: '/a/b' }],
      ['create /a', 'NOAUTH'],
      because,
    )
    outcomes(
      [
        { create: '/a', acl: without(Perms.WRITE) },
        { set: '/a', version: 9 },
      ],
      ['create /a', 'NOAUTH'],
      because,
    )
    outcomes(
      [
        { create: '/a', acl: without(Perms.DELETE) },
        { create: '/a/b' },
        { delete: '/a/b', version: 9 },
      ],
      ['create /a', 'create /a/b', 'NOAUTH'],
      because,
    )
    outcomes(
      [{ create: '/a' }, { create: '/a/b' }, { delete: '/a', version: 9 }],
      ['create /a', 'create /a/b', 'BADVERSION'],
      because,
    )
    outcomes(
      [{ set: '/a/' }, { set: 'a' }, { delete: 'a' }],
      ['BADARGUMENTS', 'BADARGUMENTS', 'BADARGUMENTS'],
      because,
    )
  },

  'the built-in znodes cannot be deleted'() {
    for (const path of ['/', '/zookeeper', '/zookeeper/config', '/zookeeper/quota'])
      outcomes([{ delete: path }], ['BADARGUMENTS'], 'UNDELETABLE contains this path')
  },

  'a request is refused if its session has ended or has moved to another server'() {
    const because =
      'a late request from an old connection must not take effect after newer requests'
    outcomes(
      [{ create: '/a' }, ['ben', 'close'], ['ben', { set: '/a' }], ['ben', { delete: '/a' }]],
      ['create /a', 'the session ends, deleting nothing', 'SESSIONEXPIRED', 'SESSIONEXPIRED'],
      because,
    )
    const leader = new PreparingLeader()
    leader.sessions.setOwner(sessionOf('ben'), 5)
    outcomes(
      [{ create: '/a' }, ['ben', { set: '/a' }], ['ben', { delete: '/a' }]],
      ['create /a', 'SESSIONMOVED', 'SESSIONMOVED'],
      because,
      leader,
    )
  },

  'when data is replaced, only the increase in bytes counts towards the quota'() {
    const limits = '/zookeeper/quota/a/zookeeper_limits'
    const limited = [
      { create: '/a', data: '12345678' },
      { create: '/zookeeper/quota/a' },
      { create: limits, data: 'count=-1,bytes=-1=;byteHardLimit=10;countHardLimit=1' },
      { create: '/zookeeper/quota/a/zookeeper_stats', data: 'count=1,bytes=8' },
      'apply',
    ] as const
    const made = [
      'create /a',
      'create /zookeeper/quota/a',
      `create ${limits}`,
      'create /zookeeper/quota/a/zookeeper_stats',
    ]
    const because =
      '/a starts with 8 bytes of data, and its quota allows at most 10 bytes and one znode'

    outcomes(
      [...limited, { set: '/a', data: '1234567890' }],
      [...made, 'set /a to version 1'],
      because,
    )
    outcomes([...limited, { set: '/a', data: '12345678901' }], [...made, 'QUOTAEXCEEDED'], because)

    const first =
      'the request exceeds the quota and also has the wrong version, but the quota is checked first'
    outcomes(
      [...limited, { set: '/a', data: '12345678901', version: 9 }],
      [...made, 'QUOTAEXCEEDED'],
      first,
    )

    outcomes(
      [...limited, { set: '/a' }, { set: '/a', data: '12' }],
      [...made, 'set /a to version 1', 'set /a to version 2'],
      because,
    )
    outcomes(
      [...limited, { set: '/a', data: '123' }, 'apply', { set: '/a', data: '12345678' }],
      [...made, 'set /a to version 1', 'set /a to version 2'],
      because,
    )
  },

  'the transaction contains the new data, and the next request sees the updated dataLength'() {
    const leader = new PreparingLeader()
    leader.ask({ create: '/a', data: '12' })
    const txn = leader.ask({ set: '/a', data: '1234' })
    same(txn?.kind === 'setData' ? txn.data?.length : null, 4, {
      given:
        'Ada creates /a with 2 bytes of data and then writes 4 bytes: ' +
        'how many bytes of data does the second transaction contain?',
    })
    same(leader.willBe('/a')?.dataLength, 4, {
      given:
        'Ada creates /a with 2 bytes of data and then writes 4 bytes: ' +
        'what is the dataLength in the record of /a now?',
    })
    same(leader.willBe('/a')?.zxid, 2n, {
      given:
        'transaction 1 creates /a, and transaction 2 writes to it: ' +
        'what is the zxid in the record of /a now?',
    })

    leader.ask({ set: '/a' })
    same(leader.willBe('/a')?.dataLength, 0, {
      given:
        'Ada creates /a, writes 4 bytes, and then sets the data to null: ' +
        'what is the dataLength in the record of /a now?',
    })

    leader.ask({ delete: '/a' })
    const root = leader.willBe('/')
    same([root?.childCount, root?.zxid], [1, 4n], {
      given: 'transaction 4 deletes /a: what are the childCount and zxid in the root’s record now?',
      because: 'the root still has the child /zookeeper',
    })
  },
}
