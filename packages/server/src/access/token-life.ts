/** Limits on the lifetime of user tokens. */

export const tokenLifeSecondsMax = 86_400
/** The maximum clock skew between this server and the issuer. */
export const clockToleranceSeconds = 10
/** The maximum number of seconds by which an issuer may backdate `iat`. */
export const backdatedSecondsMax = 300

/** The longest time for which a token can be accepted, including clock tolerance. */
export const tokenLifeMsMax: number = (tokenLifeSecondsMax + 2 * clockToleranceSeconds) * 1000
