/** Global types that `aws4fetch` needs. The DOM library declares them, but Node's types do not. */
declare global {
  type HeadersInit = ConstructorParameters<typeof Headers>[0]
  type BodyInit = Exclude<ConstructorParameters<typeof Response>[0], null | undefined>
}

export {}
