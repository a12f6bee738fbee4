/** The digest of a set of documents: a root hash to detect differences, and a sketch to find them. */
import { addHash, type Hash64, subtractHash, ZERO } from '../hash64.ts'
import { Sketch } from './sketch.ts'

export class Digest {
  /** The sum of all items. */
  root: Hash64 = ZERO
  count = 0
  readonly sketch: Sketch
  readonly items: () => Iterable<Hash64>

  /** @param items returns all items that were added and not removed. */
  constructor(items: () => Iterable<Hash64>) {
    this.items = items
    this.sketch = new Sketch(items)
  }

  add(item: Hash64): void {
    this.root = addHash(this.root, item)
    this.count += 1
    this.sketch.add(item)
  }

  remove(item: Hash64): void {
    this.root = subtractHash(this.root, item)
    this.count -= 1
    this.sketch.remove(item)
  }
}
