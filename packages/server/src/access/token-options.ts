/**
 * How to check the tokens of an application's sign-in service. A claim is given by its name, such as
 * `https://app.example/groups`, or by its path, such as `app_metadata.tenant`.
 */
export interface TokenOptions {
  /**
   * The issuer's public keys: the URL or file of its OpenID discovery document, of its JSON Web Key Set, or of its
   * X.509 certificates by key id. A URL must use `https`, except on loopback.
   */
  readonly jwks?: string | URL | undefined
  /** The secret that tokens are signed with (HS256), instead of `jwks`: at least 32 bytes. */
  readonly secret?: string | Uint8Array | undefined
  /** The required `iss` claim. `{tenantid}` stands for the `tid` claim, as in multi-tenant Entra ID apps. */
  readonly issuer: string
  /** The required `aud` claim. A token without `aud` must have this value in `client_id` or `azp`. */
  readonly audience: string
  /** Additional accepted audiences, such as the client ids of an application's mobile apps. */
  readonly otherAudiences?: readonly string[] | undefined
  /** A fixed tenant for all tokens. If `tenantClaim` is also set, only tokens that name this tenant are accepted. */
  readonly tenant?: string | undefined
  /** The claim that names the tenant. Default: `tenant`, unless the option `tenant` is set. */
  readonly tenantClaim?: string | undefined
  /** The claim that holds the user id. Default: `sub`. */
  readonly userClaim?: string | undefined
  /** The claim that holds the user's groups. Default: `groups`. */
  readonly groupsClaim?: string | undefined
  /**
   * The claim that holds the user's role in all documents. In a list, the strongest role applies. If this is
   * set, a token without a role has `none`. By default, tokens give no role.
   */
  readonly roleClaim?: string | undefined
  /** How far the issuer backdates `iat`, from 0 to 300 seconds. Default: 300 for Entra ID, otherwise 0. */
  readonly backdatedSeconds?: number | undefined
  /**
   * Also accepts clients that send neither a token nor a key, until the first API key is created. Such clients act for
   * their whole tenant. Intended for local development.
   */
  readonly optional?: boolean | undefined
}
