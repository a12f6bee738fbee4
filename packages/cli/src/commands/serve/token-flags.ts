/** The `joinery serve` options for authenticating users with JWTs. */
import { readFile } from 'node:fs/promises'
import { decodeText } from '@joinery/core/internal'
import type { TokenOptions } from '@joinery/server'
import type { Command } from 'commander'
import { UsageError } from '../../failures/failure.ts'
import { listed, wholeNumber } from '../../options/options.ts'

export interface TokenFlags {
  readonly jwks?: string
  readonly jwtSecretFile?: string
  readonly jwtIssuer?: string
  readonly jwtAudience?: string
  readonly jwtTenant?: string
  readonly jwtTenantClaim?: string
  readonly jwtUserClaim?: string
  readonly jwtGroupsClaim?: string
  readonly jwtRoleClaim?: string
  readonly jwtBackdated?: number
}

export function tokenFlags(command: Command): Command {
  return command
    .option(
      '--jwks <url>',
      "accept user tokens: URL or file of the identity provider's discovery document or key set (env JWKS)",
    )
    .option('--jwt-issuer <issuer>', 'the required token issuer (env JWT_ISSUER)')
    .option('--jwt-audience <audience>', 'accepted token audiences, comma-separated (env JWT_AUDIENCE)')
    .option('--jwt-tenant <tenant>', 'the tenant that all tokens belong to (env JWT_TENANT)')
    .option(
      '--jwt-tenant-claim <claim>',
      'name or path of the claim containing the tenant; "tenant" unless --jwt-tenant is set (env JWT_TENANT_CLAIM)',
    )
    .option('--jwt-user-claim <claim>', 'the claim containing the user id (env JWT_USER_CLAIM, default sub)')
    .option('--jwt-groups-claim <claim>', "the claim listing the user's groups (env JWT_GROUPS_CLAIM, default groups)")
    .option(
      '--jwt-role-claim <claim>',
      'the claim containing the role for all documents; without it, tokens give no role (env JWT_ROLE_CLAIM)',
    )
    .option(
      '--jwt-backdated <seconds>',
      'how far the issuer backdates "iat"; 300 for Entra ID, otherwise 0 (env JWT_BACKDATED)',
      (text) => wholeNumber('--jwt-backdated (JWT_BACKDATED)', text),
    )
    .option(
      '--jwt-secret-file <file>',
      'file containing the HS256 signing secret, as an alternative to --jwks (env JWT_SECRET_FILE)',
    )
}

/** Validates the JWT flags. Returns undefined if token authentication is not configured. */
export async function readTokenOptions(flags: TokenFlags): Promise<TokenOptions | undefined> {
  const { jwks, jwtSecretFile: file, jwtIssuer: issuer, jwtAudience: audience } = flags
  if (jwks === undefined && file === undefined) {
    // The claims for users and groups have defaults, so they are always set.
    const given = [issuer, audience, flags.jwtTenant, flags.jwtTenantClaim, flags.jwtRoleClaim, flags.jwtBackdated]
    if (given.every((value) => value === undefined)) return undefined
    throw new UsageError('the --jwt-* options need keys to verify JWTs', 'Add --jwks or --jwt-secret-file.')
  }
  if (jwks !== undefined && file !== undefined) {
    throw new UsageError(
      '--jwks and --jwt-secret-file cannot be used together',
      'Specify only the one that your identity provider uses.',
    )
  }
  if (issuer === undefined || audience === undefined) {
    throw new UsageError('JWTs require --jwt-issuer and --jwt-audience', 'Set them to the "iss" and "aud" claims.')
  }
  return {
    jwks,
    secret: file === undefined ? undefined : await readSecret(file),
    issuer,
    // Also accept the unsplit value, in case a single audience contains a comma.
    audience,
    otherAudiences: listed(audience),
    tenant: flags.jwtTenant,
    tenantClaim: flags.jwtTenantClaim,
    userClaim: flags.jwtUserClaim,
    groupsClaim: flags.jwtGroupsClaim,
    roleClaim: flags.jwtRoleClaim,
    backdatedSeconds: flags.jwtBackdated,
  }
}

async function readSecret(path: string): Promise<string> {
  try {
    return decodeText(await readFile(path)).replace(/\r?\n$/, '')
  } catch (error) {
    throw new UsageError(`cannot read ${path}: ${(error as Error).message}`, 'Specify the path to a readable file.')
  }
}
