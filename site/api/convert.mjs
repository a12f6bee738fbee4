/** Reads the published declarations of the entry points with TypeDoc. */
import { join } from 'node:path'
import { Application, Converter, ReflectionKind, TSConfigReader } from 'typedoc'
import { load as markdown } from 'typedoc-plugin-markdown'
import { load as missingExports } from 'typedoc-plugin-missing-exports'
import { entries } from '../../scripts/package/entries.mjs'
import { root } from '../../scripts/package/packages.mjs'

const specifiers = new Map(entries.map(({ file, specifier }) => [join(root, file.replace(/js$/, 'd.ts')), specifier]))

const options = {
  entryPoints: [...specifiers.keys()],
  tsconfig: join(import.meta.dirname, 'tsconfig.json'),
  plugin: [markdown, missingExports],
  name: 'API reference',
  readme: 'none',
  logLevel: 'Warn',
  // The build has checked the types.
  skipErrorChecking: true,
  excludeInternal: true,
  excludeExternals: true,
  excludeProtected: true,
  disableGit: true,
  sourceLinkTemplate: '{path}',
  sort: ['source-order'],
  sortEntryPoints: false,
  expandObjects: true,
  expandParameters: true,
}

/** Keeps constraints as they are written, where TypeDoc expands aliases, and names destructured parameters. */
function tidySignature(context, signature, node) {
  for (const [i, { constraint }] of (node?.typeParameters ?? []).entries()) {
    const parameter = signature.typeParameters?.[i]
    if (constraint && parameter)
      parameter.type = context.converter.convertType(context.withScope(signature), constraint)
  }
  for (const parameter of signature.parameters ?? []) {
    if (parameter.name === '__namedParameters') parameter.name = 'options'
  }
}

/**
 * TypeDoc gives a type without a comment that of its base, which describes something else.
 * @param {Converter} converter
 */
function dropInheritedComments(converter) {
  const bare = []
  converter.on(Converter.EVENT_CREATE_DECLARATION, (_context, declaration) => {
    if (declaration.kindOf(ReflectionKind.ClassOrInterface) && !declaration.comment) bare.push(declaration)
  })
  converter.on(Converter.EVENT_END, () => {
    for (const declaration of bare) declaration.comment = undefined
  })
}

/** Shows a constant that holds a function, such as `text`, among the functions. */
function showAsFunction(constant) {
  const { signatures, children } = constant.type?.declaration ?? {}
  if (signatures === undefined || children !== undefined) return
  for (const signature of signatures) {
    signature.parent = constant
    signature.comment = constant.comment ?? signature.comment
  }
  Object.assign(constant, { kind: ReflectionKind.Function, signatures, type: undefined, comment: undefined })
}

/** Returns the application and its model, in which each module is named as users import it. */
export async function convert() {
  const app = await Application.bootstrapWithPlugins(options, [new TSConfigReader()])
  app.converter.on(Converter.EVENT_CREATE_SIGNATURE, tidySignature)
  dropInheritedComments(app.converter)
  const project = await app.convert()
  if (project?.children?.length !== specifiers.size || app.logger.hasErrors()) {
    throw new Error('cannot read the declarations of all entry points; run `make build`')
  }
  for (const entry of project.children) entry.name = specifiers.get(entry.sources[0].fullFileName)
  for (const constant of project.getReflectionsByKind(ReflectionKind.Variable)) showAsFunction(constant)
  return { app, project }
}
