/** Looks at the databases of an origin without creating or upgrading them. */
import { answered } from './request.ts'

/** Returns the name of a storage's database of format 5. */
export const format5Name = (name: string): string => `joinery-pages:${name}`

/** Resolves to undefined if the database does not exist. The connection never blocks an upgrade or a deletion. */
export function openExisting(factory: IDBFactory, name: string): Promise<IDBDatabase | undefined> {
  return new Promise((resolve, reject) => {
    const request = factory.open(name)
    request.onupgradeneeded = () => {
      resolve(undefined)
      request.transaction?.abort()
    }
    answered(request).then((database) => {
      database.onversionchange = () => database.close()
      resolve(database)
    }, reject)
  })
}

/** Returns whether a database is a store with values, as every store is that a client has used. */
export async function hasValues(factory: IDBFactory, name: string): Promise<boolean> {
  return !!(await readValues(factory, name, (values) => values.count()))
}

/** Returns the values whose names start with an ASCII prefix, from every store of formats 2 to 6 in this origin. */
export async function valuesInOrigin(factory: IDBFactory, prefix: string): Promise<unknown[]> {
  const read = async ({ name = '' }: IDBDatabaseInfo): Promise<unknown[]> =>
    (await readValues(factory, name, (values) => values.getAll(IDBKeyRange.bound(prefix, `${prefix}\uffff`)))) ?? []
  return (await Promise.all((await factory.databases()).map(read))).flat()
}

async function readValues<T>(
  factory: IDBFactory,
  name: string,
  read: (values: IDBObjectStore) => IDBRequest<T>,
): Promise<T | undefined> {
  const database = await openExisting(factory, name)
  const isStore = database && ['heads', 'values'].every((each) => database.objectStoreNames.contains(each))
  const request = isStore && read(database.transaction('values').objectStore('values'))
  database?.close()
  return request ? answered(request) : undefined
}
