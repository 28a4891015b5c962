/** Stage 2. */
import type { Check } from '../../check.ts'
import { restartAll, SETTLING_TIME, write } from '../steps.ts'
import { focused } from './focused.ts'

export const DISK: readonly Check[] = [
  focused(
    {
      stage: 2,
      name: 'after a restart, a reader still sees only committed writes',
      rule:
        'The tree that answers reads holds committed transactions only. If you copy one tree ' +
        'from the other at the start, they must share no znode and no set of children.',
    },
    (s) => {
      write(s, s.leader, '/a')
      s.kill(...s.servers)
      restartAll(s)

      const ada = s.session('ada', s.leader)
      const ben = s.session('ben', s.leader)
      const cy = s.session('cy', s.leader)
      const { stat } = cy.exists('/a')

      s.stallDisks(s.servers, 2 * SETTLING_TIME)
      ada.create('/a/uncommitted')
      ben.setData('/a', 'uncommitted')
      s.test(() => s.pass(200))

      // A design may let the read wait for the disk.
      const read = cy.getChildren('/a')
      if (!s.aimAt(() => read.isAnswered, SETTLING_TIME)) return
      s.test(() => read.hasChildren().hasStat(stat))
    },
  ),
]
