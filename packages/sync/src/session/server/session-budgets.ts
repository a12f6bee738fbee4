/** Budgets shared by all sessions of one host. */

import type { SessionLimits } from '../wire/limits.ts'
import { Budget } from './budget.ts'

/** Resources that are limited across all connections, in total and per tenant. */
export interface SessionBudgets {
  /** Bytes of batches that are being received or waiting to be stored. */
  readonly pending: Budget
  /** Number of subscriptions across all connections. */
  readonly subscriptions: Budget
}

/** Creates the budgets that all sessions of a host should share. */
export function sessionBudgets(limits: SessionLimits): SessionBudgets {
  return {
    pending: new Budget(limits.pendingBytesMax, limits.pendingTenantBytesMax),
    subscriptions: new Budget(limits.subscriptionsMax, limits.subscriptionsTenantMax),
  }
}
