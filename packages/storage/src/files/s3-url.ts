/** The URL of a bucket, and the address at which its service is asked. */
import { quoteUrl } from '../quote-url.ts'
import { refuseFilesUrl } from './url-refusal.ts'

export interface S3Url {
  readonly kind: 's3'
  readonly bucket: string
  readonly prefix: string
  readonly endpoint?: string
  readonly region?: string
  /** Whether requests name the bucket in their path, which is the default, or in their host name. */
  readonly addressing?: 'path' | 'virtual'
}

export type Variables = Readonly<Record<string, string | undefined>>

/** Allows only characters that need no escaping in URLs and listings. */
const NAME = /^[\w.-]+$/
const PREFIX = /^(\/[\w.-]+)*\/?$/
const ENDPOINT = /^https?:\/\/[^/]+(\/[\w.~-]+)*\/?$/

export function parseS3Url(text: string): S3Url {
  const url = URL.parse(text) ?? refuseFilesUrl(`${quoteUrl(text)} is not a valid S3 bucket URL`)
  const { hostname: bucket, pathname, searchParams } = url
  const { endpoint, region, addressing, ...others } = Object.fromEntries(searchParams)
  const isKnown = NAME.test(bucket) && PREFIX.test(pathname) && Object.keys(others).length === 0
  if (!isKnown || url.username !== '') {
    refuseFilesUrl('expected s3://BUCKET/PREFIX?endpoint=URL&region=NAME&addressing=STYLE without credentials')
  }
  if (addressing !== undefined && addressing !== 'path' && addressing !== 'virtual') {
    refuseFilesUrl('expected addressing=path or addressing=virtual')
  }
  if (endpoint !== undefined) checkEndpoint(endpoint, 'an endpoint')
  const prefix = pathname.replaceAll(/^\/|\/$/g, '')
  return {
    kind: 's3',
    bucket,
    prefix: prefix && `${prefix}/`,
    ...(endpoint && { endpoint }),
    ...(region && { region }),
    ...(addressing && { addressing }),
  }
}

export function formatS3Url({ bucket, prefix, endpoint, region, addressing }: S3Url): string {
  const query = new URLSearchParams({
    ...(endpoint && { endpoint }),
    ...(region && { region }),
    ...(addressing && { addressing }),
  })
  return `s3://${bucket}/${prefix}${query.size > 0 ? `?${query}` : ''}`
}

/** Returns the region, and the URL below which the bucket's objects are. Throws `StoreUrlError`. */
export function locateBucket(url: S3Url, variables: Variables): { readonly root: string; readonly region: string } {
  const region = url.region ?? (variables.AWS_REGION || 'us-east-1')
  const given = url.endpoint ?? configuredEndpoint(variables) ?? `https://s3.${region}.amazonaws.com`
  const endpoint = given.replace(/\/+$/, '')
  if (url.addressing !== 'virtual') return { root: `${endpoint}/${url.bucket}`, region }
  const root = endpoint.replace('://', `://${url.bucket}.`)
  if (!URL.canParse(root)) refuseFilesUrl('addressing=virtual needs an endpoint with a host name, not an IP address')
  return { root, region }
}

/** Reads the variables of AWS's own tools, in their order of precedence. */
function configuredEndpoint(variables: Variables): string | undefined {
  if (variables.AWS_IGNORE_CONFIGURED_ENDPOINT_URLS?.toLowerCase() === 'true') return undefined
  for (const name of ['AWS_ENDPOINT_URL_S3', 'AWS_ENDPOINT_URL']) {
    const endpoint = variables[name]
    if (endpoint) return checkEndpoint(endpoint, `${name} to be an endpoint`)
  }
  return undefined
}

function checkEndpoint(endpoint: string, what: string): string {
  if (ENDPOINT.test(endpoint)) return endpoint
  return refuseFilesUrl(`expected ${what} such as https://storage.example.com/s3, got ${quoteUrl(endpoint)}`)
}
