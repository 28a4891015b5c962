import type { RightSolution, WrongSolution } from '../support/exercise.ts'
import { exercise } from './exercise.ts'

const NO_FAULTS = 'without faults, three sellers sell each ticket once'
const RESTART = 'a seller may crash or lose its session, and get the order again'
const SAME_ORDER = 'two sellers may get the same order'

const SYNC = "await zk.sync('/stock')"
const FIND_RECEIPT = 'if ((await zk.exists(receipt)).stat !== null) return true'

/** A body that repeats these statements after CONNECTIONLOSS and BADVERSION. */
const repeating = (attempt: string, before = '') => `
${before}
const attempt = async () => {
  await zk.sync('/stock')
  const { data, stat } = await zk.getData('/stock')
  const left = Number.parseInt(String(data), 10)
  const { version } = stat
  ${attempt}
}
for (;;) {
  try {
    return await retryOnConnectionLoss(zk, attempt)
  } catch (error) {
    if (!isKeeperError(error, 'BADVERSION')) throw error
  }
}`

/** Keeps orders in the stock's own data. `kept` says which of them. */
const listing = (kept: string, isListed = 'orders.includes(order)') =>
  repeating(`const orders = String(data).split(' ').slice(1)
  if (${isListed}) return true
  if (left === 0) return false
  await zk.setData('/stock', [left - 1, ...${kept}].join(' '), { version })
  return true`)

export const wrong: readonly WrongSolution[] = [
  {
    name: 'writes-without-a-version',
    tempts: 'The receipt makes the order unique. But it does not protect the number.',
    caughtBy: NO_FAULTS,
    edits: [[', stat.version)', ')']],
  },
  {
    name: 'retries-everything',
    tempts: 'CONNECTIONLOSS looks like a failure, and the version seems to guard the write.',
    caughtBy: 'a reply may be lost',
    bodies: { sell: `return retryOnConnectionLoss(zk, async () => {${exercise.draft.sell}})` },
  },
  {
    name: 'trusts-the-version',
    tempts: 'If the version has moved on, my write has happened. Or that of another seller.',
    caughtBy: 'the last ticket may be in doubt',
    bodies: {
      sell: repeating(
        `if (inDoubt !== null && version > inDoubt) return true
  if (left === 0) return false
  inDoubt = version
  await zk.setData('/stock', String(left - 1), { version }).catch((error) => {
    if (isKeeperError(error, 'BADVERSION')) inDoubt = null
    throw error
  })
  return true`,
        'let inDoubt: number | null = null',
      ),
    },
  },
  {
    name: 'keeps-only-the-last-order',
    tempts: 'The seller looks at once. But other sellers go on while it reconnects.',
    caughtBy: 'a reply may be lost',
    bodies: { sell: listing('[order]') },
  },
  {
    name: 'searches-the-text',
    tempts: 'The order is in the text if it was sold. But order-1 is also part of order-10.',
    caughtBy: 'a request may be lost',
    bodies: { sell: listing('[...orders, order]', 'String(data).includes(order)') },
  },
  {
    name: 'sold-out-comes-first',
    tempts: 'An empty stock needs no further thought. But this order may have emptied it.',
    caughtBy: 'the last ticket may be in doubt',
    edits: [[FIND_RECEIPT, `if (left === 0) return false\n${FIND_RECEIPT}`]],
  },
  {
    name: 'receipt-in-a-second-step',
    tempts: 'The second request follows the first within milliseconds.',
    caughtBy: RESTART,
    bodies: {
      sell: repeating(`if ((await zk.exists('/office/' + order)).stat !== null) return true
  if (left === 0) return false
  await zk.setData('/stock', String(left - 1), { version })
  await zk.create('/office/' + order)
  return true`),
    },
  },
  {
    name: 'ephemeral-receipt',
    tempts: 'It cleans up after itself. But the order outlives the session.',
    caughtBy: RESTART,
    edits: [['.create(receipt)', ".create(receipt, { mode: 'EPHEMERAL' })"]],
  },
  {
    name: 'receipt-before-stock',
    tempts: 'It seems natural to ask first whether there is anything left to do.',
    caughtBy: SAME_ORDER,
    edits: [
      [FIND_RECEIPT, ''],
      [SYNC, `${SYNC}\n${FIND_RECEIPT}`],
      ["'BADVERSION'", "'BADVERSION', 'NODEEXISTS'"],
    ],
  },
  {
    name: 'next-seller-may-lose-the-receipt',
    tempts:
      'The next seller files the receipt, and may find it there. But not every error means that.',
    caughtBy: 'an order may come again much later',
    bodies: {
      sell: repeating(`const [, last] = String(data).split(' ')
  if (last) await zk.create('/office/' + last).catch(() => undefined)
  if ((await zk.exists('/office/' + order)).stat !== null) return true
  if (left === 0) return false
  await zk.setData('/stock', left - 1 + ' ' + order, { version })
  return true`),
    },
  },
  {
    name: 'never-syncs',
    tempts: 'The version protects each write. But the answer "sold out" needs no write.',
    caughtBy: 'a server may be behind',
    edits: [[SYNC, '']],
  },
  {
    name: 'gives-up-after-five-conflicts',
    tempts:
      'An endless loop looks dangerous. But each conflict means that another seller has sold.',
    caughtBy: 'many sellers may compete',
    edits: [['for (;;) {', 'for (let tries = 0; ; tries++) {\nif (tries === 5) return false']],
  },
  {
    name: 'keeps-a-hundred-orders',
    tempts: 'A znode must not grow for ever. But an order can come again at any time.',
    caughtBy: 'a seller may lose many races, and orders may come again after many sales',
    bodies: { sell: listing('[...orders, order].slice(-100)') },
  },
  {
    name: 'gives-up-after-five-losses',
    tempts: 'Five attempts seem plenty. But the order is still in doubt after the fifth.',
    caughtBy: 'many requests or replies in a row may be lost',
    edits: [
      ['retryOnConnectionLoss,', 'retry,'],
      ['retryOnConnectionLoss(zk, attempt)', 'retry(zk, attempt, { idempotent: true })'],
    ],
  },
  {
    name: 'gives-up-at-the-third-lost-connection',
    tempts: 'The server has answered before each attempt. But each attempt can lose its write.',
    caughtBy: 'many requests or replies in a row may be lost',
    edits: [
      ['for (;;) {', 'for (let losses = 0; ; ) {'],
      ['retryOnConnectionLoss(zk, attempt)', 'attempt()'],
      [
        "if (!isKeeperError(error, 'BADVERSION')) throw error",
        `if (isKeeperError(error, 'BADVERSION')) continue
      if (!isKeeperError(error, 'CONNECTIONLOSS')) throw error
      if (++losses === 3) return false
      await retryOnConnectionLoss(zk, () => zk.exists('/stock'))`,
      ],
    ],
  },
]

export const right: readonly RightSolution[] = [
  {
    name: 'lists-the-orders-in-the-stock',
    how: 'Keep the orders in /stock itself. That needs no transaction, but a znode holds only 1 MB.',
    bodies: { sell: listing('[...orders, order]') },
  },
  {
    name: 'lets-the-leader-decide',
    how: 'Never read the receipt: create it with each answer, and let NODEEXISTS reveal an earlier one.',
    bodies: {
      sell: `
const receipt = '/office/' + order
const attempt = async () => {
  const { data, stat } = await zk.getData('/stock')
  const left = Number.parseInt(String(data), 10)
  const answer = zk.transaction().create(receipt)
  if (left > 0) answer.setData('/stock', String(left - 1), stat.version)
  else answer.check('/stock', stat.version).delete(receipt)
  await answer.commit()
  return left > 0
}
for (;;) {
  try {
    return await retryOnConnectionLoss(zk, attempt)
  } catch (error) {
    if (isKeeperError(error, 'NODEEXISTS')) return true
    if (!isKeeperError(error, 'BADVERSION')) throw error
  }
}`,
    },
  },
  {
    name: 'keeps-a-ledger',
    how: 'Add a sequential znode for each sale. The version proves that no sale is missing from the list.',
    bodies: {
      sell: repeating(`const { children } = await zk.getChildren('/office')
  if (children.some((name) => name.startsWith(order + '#'))) return true
  if (left === 0) return false
  await zk
    .transaction()
    .create('/office/' + order + '#', { mode: 'PERSISTENT_SEQUENTIAL' })
    .setData('/stock', String(left - 1), version)
    .commit()
  return true`),
    },
  },
]
