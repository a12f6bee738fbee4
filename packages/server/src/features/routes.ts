/** The routes of the features. No `feature.ts` imports its routes, so that a server can start without them. */
import type { DocumentService } from '../document-service.ts'
import type { Endpoints } from '../http/endpoint.ts'
import { addIdentityRoutes, addKeyLogRoute } from './encryption/routes.ts'
import { fileErrors } from './files/errors.ts'
import { addFileRoutes } from './files/routes.ts'
import { addHistoryRoute } from './history/history-route.ts'
import { addVersionRoutes } from './history/routes.ts'
import { addListRoute } from './lists/routes.ts'
import { addLimitsRoutes } from './quotas/routes.ts'
import { addAccessRoutes } from './sharing/access-routes.ts'
import { addInvitationRoutes } from './sharing/invitation-routes.ts'
import { addPeopleRoutes } from './sharing/people-routes.ts'
import { addRuleRoutes } from './sharing/rule-routes.ts'
import { webhookErrors } from './webhooks/errors.ts'
import { addWebhookRoutes } from './webhooks/routes.ts'

/** Adds the routes that every runtime has, for the features that are enabled in the service. */
export function addFeatureRoutes(to: Endpoints, service: DocumentService): void {
  const { history, versions, collections, access, invitations, rules, people } = service
  const { identities, keyLogs, files, webhooks, quotas } = service
  if (history) addHistoryRoute(to, history)
  if (versions) addVersionRoutes(to, versions)
  if (collections) addListRoute(to, collections, service.schemas)
  if (access) addAccessRoutes(to, access)
  if (invitations) addInvitationRoutes(to, invitations)
  if (rules) addRuleRoutes(to, rules)
  if (people) addPeopleRoutes(to, people)
  if (identities) addIdentityRoutes(to, identities)
  if (keyLogs) addKeyLogRoute(to, keyLogs)
  if (files) addFileRoutes({ ...to, errors: fileErrors }, files)
  if (webhooks) addWebhookRoutes({ ...to, errors: webhookErrors }, webhooks)
  if (quotas) addLimitsRoutes(to, quotas)
}
