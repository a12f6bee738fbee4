import { StoreUrlError } from '../url.ts'

const ADVICE =
  'Use folder:PATH for a directory, postgres://USER@HOST/DATABASE for a database, s3://BUCKET/PREFIX for a bucket, or memory: for temporary storage.'

export function refuseFilesUrl(message: string, advice: string = ADVICE, options?: ErrorOptions): never {
  throw Object.assign(new StoreUrlError(message, options), { advice })
}
