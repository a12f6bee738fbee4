/** As in browsers, its items are its own properties. */
export class LocalStorage {
  getItem(key: string): string | null {
    return Reflect.get<object, string>(this, key) ?? null
  }
  setItem(key: string, text: string): void {
    Reflect.set(this, key, text)
  }
  removeItem(key: string): void {
    Reflect.deleteProperty(this, key)
  }
}
