/** The options of `joinery access`. */
import type { Command } from 'commander'
import { UsageError } from '../../failures/failure.ts'
import { collect } from '../../options/options.ts'
import type { Environment } from '../../process/environment.ts'
import type { TenantOptions } from '../../remote/server-api.ts'
import { type TenantFlags as Flags, tenantCommand, tenantOptions } from '../../remote/tenant-flags.ts'

export function addAccess(program: Command, environment: Environment): void {
  const access = program
    .command('access')
    .description('manage access rules (set JOINERY_API_KEY if the server requires a key)')
  const command = (name: string, description: string, parent = access): Command =>
    tenantCommand(parent, name, description)
  const load = () => import('./rules.ts')
  const loadPerson = () => import('./person.ts')
  const loadReopen = () => import('./reopen.ts')
  const optionsOf = (flags: Flags): TenantOptions => tenantOptions(flags, environment)
  command('set', 'add a rule, or replace the one for the same documents and people')
    .argument('<documents>', "a pattern of document ids, such as 'plans/*'")
    .argument('<who>', "user:ID, group:NAME, node:NAME, key:ID, or '*' for everyone in the tenant")
    .argument('<role>', 'none, reader, commenter, writer or owner')
    .option('--field <name=role>', 'the role required to change this field; repeatable', collect)
    .action(async (documents: string, who: string, role: string, flags: Flags & { readonly field?: string[] }) => {
      const fields = flags.field && Object.fromEntries(flags.field.map((text) => namedRole('--field', text)))
      await (await load()).setRule({ documents, who, role, ...(fields && { fields }) }, optionsOf(flags), environment)
    })
  command('ls', 'list the rules').action(async (flags: Flags) =>
    (await load()).listRules(optionsOf(flags), environment),
  )
  command('rm', 'remove a rule')
    .argument('<documents>', 'the document pattern of the rule')
    .argument('<who>', 'who the rule applies to')
    .action(async (documents: string, who: string, flags: Flags) =>
      (await load()).removeRule({ documents, who }, optionsOf(flags), environment),
    )
  command('explain', 'show whether an action is allowed, and which rule or grant determines that')
    .argument('<who>', 'who performs the action, such as user:ID')
    .argument('<action>', 'read, write, grant, delete or recover')
    .argument('<document>', 'id of the document')
    .option('--groups <names>', 'groups the user belongs to, comma-separated')
    .option('--field <name>', 'the top-level field to check, for the write action')
    .action(
      async (who: string, action: string, document: string, flags: Flags & Record<'groups' | 'field', string>) => {
        const { groups, field } = flags
        await (await load()).explain({ who, action, document, groups, field }, optionsOf(flags), environment)
      },
    )
  command('closed', 'list the documents that were closed when a device re-uploaded them after a restore').action(
    async (flags: Flags) => (await loadReopen()).listClosed(optionsOf(flags), environment),
  )
  command('reopen', 'reopen closed documents and reinstate their suspended roles')
    .argument('<documents>', "a document id, or a pattern such as 'plans/*'")
    .option('--grant <who=role>', 'add or replace a role; "none" removes a grant but not a rule; repeatable', collect)
    .action(async (documents: string, flags: Flags & { readonly grant?: string[] }) => {
      const given = Object.fromEntries((flags.grant ?? []).map((text) => namedRole('--grant', text)))
      await (await loadReopen()).reopen({ documents, given }, optionsOf(flags), environment)
    })
  command('sign-out', 'revoke the tokens and sessions of a user; first revoke refresh tokens at the identity provider')
    .argument('<who>', 'user:ID')
    .option('--token <id>', 'revoke only the token with this id (its "jti")')
    .action(async (who: string, flags: Flags & { readonly token?: string }) =>
      (await loadPerson()).signOutPerson({ who, token: flags.token }, optionsOf(flags), environment),
    )
  const person = access.command('person').description('show or erase the data stored about a user, device or key')
  command('show', 'list the rules, keys and documents that refer to a user, device or key', person)
    .argument('<who>', 'user:ID, node:NAME or key:ID')
    .action(async (who: string, flags: Flags) => (await loadPerson()).showPerson(who, optionsOf(flags), environment))
  command('erase', 'remove their roles, rules and keys, and replace their name in histories', person)
    .argument('<who>', 'user:ID, node:NAME or key:ID')
    .action(async (who: string, flags: Flags) => (await loadPerson()).erasePerson(who, optionsOf(flags), environment))
}

const ADVICE = {
  '--field': 'Expected FIELD=ROLE, such as settings=owner.',
  '--grant': 'Expected WHO=ROLE, such as user:ann=owner.',
}

function namedRole(flag: keyof typeof ADVICE, text: string): readonly [string, string] {
  const at = text.lastIndexOf('=')
  if (at > 0) return [text.slice(0, at), text.slice(at + 1)]
  throw new UsageError(`invalid value ${JSON.stringify(text)} for ${flag}`, ADVICE[flag])
}
