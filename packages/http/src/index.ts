export { compareIds, sortIds } from '@joinery/query'
export { editOptions, unreplicated, writeQuery } from './acknowledge.ts'
export { formatOrigin, isLoopbackHost, type ListenAddress, parseAddress } from './address.ts'
export { asRefusal } from './as-refusal.ts'
export {
  type BodyOf,
  type BodyReader,
  type BodySource,
  bodyChunks,
  bodyReader,
  checkMediaType,
  discard,
  parseJson,
} from './body.ts'
export { checkQuery, checkValue, rawSegment, singleHeader } from './checks.ts'
export { type Conditions, conditionsOf, unmetCondition } from './conditions.ts'
export { type Connections, type WatchedConnections, watchConnections } from './connections.ts'
export type { HttpEnv, KeyCheck, Load, RequestState, Visit } from './context.ts'
export { type DescribedBeside, describeEndpoint, type EndpointDescription, pathParameters } from './describe.ts'
export { addEndpoint, type Endpoint, type EndpointAnswer, type EndpointInput, type Endpoints } from './endpoint.ts'
export {
  ConditionError,
  type ConditionErrorCode,
  conditionErrors,
  type ErrorEntry,
  HttpError,
  type HttpErrorCode,
  httpErrors,
  Refusal,
  type RefusalClass,
  type RefusalOptions,
  refusalClass,
} from './errors.ts'
export { EVENT_STREAM_HEADERS, type EventStreamOptions, eventStream } from './event-stream.ts'
export { health, problem } from './extended-schemas.ts'
export { type FirstOf, firstOf } from './first-of.ts'
export { addFrontPage } from './front-page.ts'
export { mayConnect, originRefusal } from './guard.ts'
export { type GuardedApp, guardApp, type HostAppOptions, type RoutedApp, routingOptions } from './guarded-app.ts'
export { holdRequest } from './held-request.ts'
export { type HostOptions, type RunningHost, startHost } from './host.ts'
export { type HostApp, hostApp } from './host-app.ts'
export {
  IdempotentWrites,
  idempotencyRefusals,
  type ReceiptStore,
  requestKeyOf,
} from './idempotency/idempotent-writes.ts'
export { type JsonResponse, REQUEST_SCOPE, withoutResponse } from './idempotency/stored-response.ts'
export { forwardIssues, objections, pointed, sentence } from './issues.ts'
export type { AnswerMeasure, JournalOptions } from './journal.ts'
export { addJsonEndpoint, type JsonEndpoint, type JsonInput, pageLimit } from './json-endpoint.ts'
export { defaultHttpLimits, type HttpLimits } from './limits.ts'
export type { Listener, TlsIdentity } from './listener.ts'
export { type LoadGate, loadGate } from './load.ts'
export { type BoundedLog, type BoundedLogOptions, boundedLog, type LogMembers, loggable } from './log/bounded-log.ts'
export { type FailureShown, shownFailure } from './log/failure.ts'
export { type ApiInfo, addDescription, addHealthRoutes, addMetricsRoute, type DescribeRoute } from './meta.ts'
export { belowMount, checkMountPath } from './mount.ts'
export type { Tell } from './news-stream.ts'
export { Pending } from './pending.ts'
export { type Problem, problemOf, problemResponse } from './problem.ts'
export { requestListener } from './request-listener.ts'
export { syncErrors } from './roster/errors.ts'
export { component, flag } from './schemas.ts'
export { type Api, type ServeApiOptions, serveApi } from './serve-api.ts'
export { type ShardingErrorCode, shardingErrors, shardRefusal } from './sharding/errors.ts'
export { addShardingRoutes, incompleteField, sendReset } from './sharding/routes.ts'
export { type OpenSockets, type ShutDownOptions, shutDown, within } from './shut-down.ts'
export { readSite, type Site, type SiteOptions } from './site.ts'
export {
  type AddressChoice,
  type Bound,
  type ChosenAddress,
  checkOrigin,
  chooseAddress,
  tryAddress,
} from './start.ts'
export { StartError, type StartErrorCode } from './start-error.ts'
export { type Instrument, instrument, metricsText } from './status-metrics.ts'
export { headerText, isDotSegment, isUsableText, segmentText, type TextRule } from './text.ts'
export { type ServedRequest, tokenHeaders, tokenWrapper } from './tokens/token-headers.ts'
export { addWatchEndpoint, type WatchEndpoint } from './watch-endpoint.ts'
