import { type Asked, outcomes } from '../support/check-requests.ts'
import type { Checks } from '../support/exercise.ts'

const LOCK: Asked = { create: '/lock', mode: 'EPHEMERAL' }

export const checks: Checks = {
  'the session’s existing ephemeral znodes are deleted'() {
    outcomes(
      [
        LOCK,
        { create: '/seat' },
        { create: '/seat/ada', mode: 'EPHEMERAL_SEQUENTIAL' },
        'apply',
        'close',
      ],
      [
        'create /lock',
        'create /seat',
        'create /seat/ada0000000000',
        'the session ends, deleting /lock /seat/ada0000000000',
      ],
      'only ephemeral znodes are deleted',
    )
    outcomes(
      [{ create: '/seat' }, 'apply', 'close'],
      ['create /seat', 'the session ends, deleting nothing'],
      'the session has no ephemeral znodes',
    )
  },

  'znodes of other sessions are not deleted'() {
    outcomes(
      [['ben', LOCK], LOCK, { create: '/mine', mode: 'EPHEMERAL' }, 'apply', 'close'],
      ['create /lock', 'NODEEXISTS', 'create /mine', 'the session ends, deleting /mine'],
      'the lock belongs to Ben',
    )
    outcomes(
      [['ben', LOCK], 'close'],
      ['create /lock', 'the session ends, deleting nothing'],
      'the lock that is still being created belongs to Ben',
    )
    outcomes(
      [{ multi: [{ create: '/a', mode: 'CONTAINER' }] }, { create: '/b' }, 'close'],
      ['multi: create /a', 'create /b', 'the session ends, deleting nothing'],
      'containers and persistent znodes do not belong to a session',
    )
  },

  'the session’s ephemeral znodes are deleted even if they are still being created'() {
    outcomes(
      [LOCK, 'close'],
      ['create /lock', 'the session ends, deleting /lock'],
      'the znode will exist by the time the session ends',
    )
    outcomes(
      [LOCK, 'apply', { create: '/two', mode: 'EPHEMERAL' }, 'close'],
      ['create /lock', 'create /two', 'the session ends, deleting /lock /two'],
      'one znode is in the tree, and the other is still being created',
    )
    outcomes(
      [LOCK, { set: '/lock' }, ['ben', { set: '/lock' }], 'close'],
      [
        'create /lock',
        'set /lock to version 1',
        'set /lock to version 2',
        'the session ends, deleting /lock',
      ],
      '`paths2Delete` lists each znode once, even if it was written several times',
    )
  },

  '`paths2Delete` omits a znode if an earlier request will delete it'() {
    const because = 'the znode will already be gone when the session ends'
    outcomes(
      [LOCK, 'apply', { delete: '/lock' }, 'close'],
      ['create /lock', 'delete /lock', 'the session ends, deleting nothing'],
      because,
    )
    outcomes(
      [LOCK, { delete: '/lock' }, 'close'],
      ['create /lock', 'delete /lock', 'the session ends, deleting nothing'],
      because,
    )
    outcomes(
      [LOCK, 'apply', ['ben', { delete: '/lock' }], 'close'],
      ['create /lock', 'delete /lock', 'the session ends, deleting nothing'],
      because,
    )
  },

  '`paths2Delete` does not list a path that now belongs to another session'() {
    outcomes(
      [
        LOCK,
        'apply',
        { delete: '/lock' },
        ['ben', LOCK],
        'close',
        ['ben', { set: '/lock', version: 0 }],
      ],
      [
        'create /lock',
        'delete /lock',
        'create /lock',
        'the session ends, deleting nothing',
        'set /lock to version 1',
      ],
      'when the session ends, the znode at this path belongs to Ben',
    )
    outcomes(
      [['ben', LOCK], 'apply', ['ben', { delete: '/lock' }], LOCK, 'close'],
      ['create /lock', 'delete /lock', 'create /lock', 'the session ends, deleting /lock'],
      'Ben deletes his lock, and Ada creates a new one just before her session ends',
    )
    outcomes(
      [LOCK, 'apply', { delete: '/lock' }, LOCK, 'close'],
      ['create /lock', 'delete /lock', 'create /lock', 'the session ends, deleting /lock'],
      'the same session deletes the lock and then creates it again',
    )
  },

  'the next request is handled as if the session’s ephemeral znodes were already gone'() {
    outcomes(
      [LOCK, 'apply', 'close', ['ben', { set: '/lock' }], ['ben', LOCK]],
      ['create /lock', 'the session ends, deleting /lock', 'NONODE', 'create /lock'],
      'another client may create the lock as soon as the leader has prepared the ' +
        'closeSession transaction',
    )
    outcomes(
      [LOCK, 'close', ['ben', LOCK]],
      ['create /lock', 'the session ends, deleting /lock', 'create /lock'],
      'Ada’s lock will be created and deleted before Ben’s lock is created',
    )
    outcomes(
      [LOCK, 'close', ['ben', LOCK], 'apply', ['ben', { set: '/lock' }]],
      [
        'create /lock',
        'the session ends, deleting /lock',
        'create /lock',
        'set /lock to version 1',
      ],
      'Ben’s lock is not deleted, because he creates it after Ada’s session has ended',
    )
  },

  'a session that is ending can no longer write'() {
    outcomes(
      ['close', LOCK, 'apply', LOCK],
      ['the session ends, deleting nothing', 'SESSIONEXPIRED', 'SESSIONEXPIRED'],
      'the leader has already listed the znodes to delete, ' +
        'so a new ephemeral znode would stay for ever',
    )
    outcomes(
      ['close', ['ben', LOCK]],
      ['the session ends, deleting nothing', 'create /lock'],
      'Ben’s session continues',
    )
  },

  'if two sessions end at the same time, each deletes only its own znodes'() {
    outcomes(
      [LOCK, ['ben', { create: '/two', mode: 'EPHEMERAL' }], 'close', ['ben', 'close']],
      [
        'create /lock',
        'create /two',
        'the session ends, deleting /lock',
        'the session ends, deleting /two',
      ],
      '/lock belongs to Ada, and /two belongs to Ben',
    )
  },
}
