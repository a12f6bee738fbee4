/** Creates standalone values of any type, for previewing edits. They have no log, snapshots or undo. */
import type { Actor } from '../causality/actor.ts'
import { type Container, ContainerSite, rootPlace } from '../kernel/container.ts'
import { Struct } from '../types/struct.ts'
import type { TypeName } from '../types/tags.ts'
import { containerSpec, createContainer } from './registry.ts'

/** Creates an empty value that behaves like a document's root field but is edited without `doc.change()`. */
export function standAloneField(type: TypeName, actor: Actor): Container {
  const site = new ContainerSite(actor, true)
  site.types = createContainer
  return new Struct(rootPlace(site)).field('value', containerSpec(type))
}
