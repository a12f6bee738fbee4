/** The options of `joinery access`. */
import type { Command } from 'commander'
import type { AccessOptions } from './access.ts'
import type { Environment } from './environment.ts'
import { UsageError } from './failure.ts'
import { collect } from './options.ts'
import { type TenantFlags as Flags, tenantCommand, tenantOptions } from './tenant-flags.ts'

export function addAccess(program: Command, environment: Environment): void {
  const access = program
    .command('access')
    .description('manage rules about who may do what (set JOINERY_API_KEY if the server requires a key)')
  const command = (name: string, description: string, parent = access): Command =>
    tenantCommand(parent, name, description)
  const load = () => import('./access.ts')
  const loadPerson = () => import('./person.ts')
  const loadReopen = () => import('./reopen.ts')
  const optionsOf = (flags: Flags): AccessOptions => tenantOptions(flags, environment)
  command('set', 'add a rule, or replace the one for the same documents and people')
    .argument('<documents>', "a pattern of document ids, such as 'plans/*'")
    .argument('<who>', "user:ID, group:NAME, node:NAME, key:ID, or '*' for everybody in the tenant")
    .argument('<role>', 'none, reader, commenter, writer or owner')
    .option('--field <name=role>', 'the role that a change of this field needs; can be repeated', collect)
    .action(async (documents: string, who: string, role: string, flags: Flags & { readonly field?: string[] }) => {
      const fields = flags.field && Object.fromEntries(flags.field.map((text) => namedRole('--field', text)))
      await (await load()).setRule({ documents, who, role, ...(fields && { fields }) }, optionsOf(flags), environment)
    })
  command('ls', 'list the rules').action(async (flags: Flags) =>
    (await load()).listRules(optionsOf(flags), environment),
  )
  command('rm', 'remove a rule')
    .argument('<documents>', 'the pattern of the rule')
    .argument('<who>', 'whom the rule names')
    .action(async (documents: string, who: string, flags: Flags) =>
      (await load()).removeRule({ documents, who }, optionsOf(flags), environment),
    )
  command('explain', 'say whether somebody may do something, and which rule or grant decides')
    .argument('<who>', 'such as user:ID')
    .argument('<action>', 'read, write, grant, delete or recover')
    .argument('<document>', 'id of the document')
    .option('--groups <names>', 'groups of that person, separated by commas')
    .option('--field <name>', 'of a write: the root field')
    .action(
      async (who: string, action: string, document: string, flags: Flags & Record<'groups' | 'field', string>) => {
        const { groups, field } = flags
        await (await load()).explain({ who, action, document, groups, field }, optionsOf(flags), environment)
      },
    )
  command('closed', 'list the documents that were closed when a device brought them back after a restore').action(
    async (flags: Flags) => (await loadReopen()).listClosed(optionsOf(flags), environment),
  )
  command('reopen', 'give closed documents their suspended roles back')
    .argument('<documents>', "a document id, or a pattern such as 'plans/*'")
    .option('--grant <who=role>', 'add or replace a role; none drops a grant, not a rule; can be repeated', collect)
    .action(async (documents: string, flags: Flags & { readonly grant?: string[] }) => {
      const given = Object.fromEntries((flags.grant ?? []).map((text) => namedRole('--grant', text)))
      await (await loadReopen()).reopen({ documents, given }, optionsOf(flags), environment)
    })
  command('sign-out', 'revoke the tokens of a person and end open sessions; revoke refresh tokens at the service first')
    .argument('<who>', 'user:ID')
    .option('--token <id>', 'revoke only the token with this id (its "jti")')
    .action(async (who: string, flags: Flags & { readonly token?: string }) =>
      (await loadPerson()).signOutPerson({ who, token: flags.token }, optionsOf(flags), environment),
    )
  const person = access.command('person').description('what the server keeps about one person, device or key')
  command('show', 'list the rules, keys and documents that name somebody', person)
    .argument('<who>', 'user:ID, node:NAME or key:ID')
    .action(async (who: string, flags: Flags) => (await loadPerson()).showPerson(who, optionsOf(flags), environment))
  command('erase', 'take away roles, rules and keys, and compact the history that names somebody', person)
    .argument('<who>', 'user:ID, node:NAME or key:ID')
    .action(async (who: string, flags: Flags) => (await loadPerson()).erasePerson(who, optionsOf(flags), environment))
}

const ADVICE = {
  '--field': 'Use a field and a role, such as settings=owner.',
  '--grant': 'Use a name and a role, such as user:ann=owner.',
}

function namedRole(flag: keyof typeof ADVICE, text: string): readonly [string, string] {
  const at = text.lastIndexOf('=')
  if (at > 0) return [text.slice(0, at), text.slice(at + 1)]
  throw new UsageError(`${flag} is ${JSON.stringify(text)}`, ADVICE[flag])
}
