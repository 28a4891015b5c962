/** The focused scenes of all stages, in order. */
import type { Check } from '../../check.ts'
import { DISK } from './2-disk.ts'
import { SESSIONS } from './3-sessions.ts'
import { WATCHES } from './4-watches.ts'
import { CLIENTS } from './5-clients.ts'
import { LINKS } from './5-links.ts'
import { ELECTION } from './6-election.ts'
import { RECOVERY } from './7-recovery.ts'
import { JOINING } from './8-joining.ts'
import { REQUESTS } from './8-requests.ts'

export const FOCUSED_SCENES: readonly Check[] = [
  DISK,
  SESSIONS,
  WATCHES,
  CLIENTS,
  LINKS,
  ELECTION,
  RECOVERY,
  JOINING,
  REQUESTS,
].flat()
