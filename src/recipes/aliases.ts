/** The names that earlier releases exported. They keep working. */
import { Lease, type LeaseOptions } from './lease.ts'
import { MultiLease } from './multi-lock.ts'

/** @deprecated The earlier name of {@link Lease}. */
export const Place: typeof Lease = Lease
/** @deprecated The earlier name of {@link Lease}. */
export type Place = Lease

/** @deprecated The earlier name of {@link LeaseOptions}. */
export type PlaceOptions = LeaseOptions

/** @deprecated The earlier name of {@link MultiLease}. */
export const Places: typeof MultiLease = MultiLease
/** @deprecated The earlier name of {@link MultiLease}. */
export type Places = MultiLease
