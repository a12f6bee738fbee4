import { published } from '../lib/published.mjs'

const { Doc, defineSchema } = await published('joinery')
const { newActor } = await published('joinery/system')
const { linkedData } = await published('joinery/json-ld')

const schema = defineSchema({ data: linkedData() })

export const open = () => new Doc({ schema, actor: newActor('first'), incarnation: 'json-ld' })
export const load = (snapshot) => Doc.load(snapshot, { schema, actor: newActor('second') })
