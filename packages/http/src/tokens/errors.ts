/** How the errors of consistency tokens are reported over HTTP. */
export const tokenErrors = {
  TOKEN_INVALID: {
    status: 400,
    title: 'The consistency token is invalid',
    advice: 'Send `new`, or the unchanged X-Consistency-Token of a response from the same cluster.',
  },
  TOKEN_INCOMPLETE: {
    status: 409,
    title: 'The consistency token is incomplete',
    advice: 'Start again with `new`, on the node that served the previous request.',
  },
  TOKEN_TIMEOUT: {
    status: 503,
    title: 'This node has not received the writes of the consistency token',
    advice: 'Try again, or use the node that issued the token; the request was not applied.',
  },
  TOKEN_BUSY: {
    status: 503,
    title: 'Too many requests are waiting for consistency tokens',
    advice: 'Try again, or use another node; the request was not applied.',
  },
}

export type TokenErrorCode = keyof typeof tokenErrors
