/** What the lab needs of the simulator: actions as data, a player of them, and films. See the page of theory in `../index.ts`. */
export * from './action.ts'
export * from './manual-client.ts'
export * from './packets.ts'
export * from './player.ts'
export * from './recording.ts'
