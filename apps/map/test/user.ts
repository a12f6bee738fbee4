/** What a person does on the map. Places are in degrees, and are converted with the view in the address. */
import { readFileSync } from 'node:fs'
import { AxeBuilder } from '@axe-core/playwright'
import type { Feature, Position } from '@joinery/core/geojson'
import type { Page } from 'playwright-core'

export class User {
  readonly page: Page

  constructor(page: Page) {
    this.page = page
  }

  button = (name: string) => this.page.getByRole('button', { name, exact: true })
  field = (name: string) => this.page.getByRole('textbox', { name, exact: true })
  sees = (text: string | RegExp) => this.page.getByText(text).filter({ visible: true }).first().waitFor()

  /** Waits for pending frames first. */
  pixel(position: Position): Promise<[number, number]> {
    return this.page.evaluate(async ([x = 0, y = 0]): Promise<[number, number]> => {
      for (let i = 0; i < 2; i += 1) await new Promise(requestAnimationFrame)
      const [zoom = 0, lat = 0, lng = 0] = location.hash.slice(1).split('/').map(Number)
      const box = document.querySelector('.map')!.getBoundingClientRect()
      const north = (degrees: number) => Math.asinh(Math.tan((degrees * Math.PI) / 180)) / (2 * Math.PI)
      const size = 256 * 2 ** zoom
      return [box.x + box.width / 2 + ((x - lng) / 360) * size, box.y + box.height / 2 - (north(y) - north(lat)) * size]
    }, position)
  }

  async click(...positions: Position[]): Promise<void> {
    for (const position of positions) await this.page.mouse.click(...(await this.pixel(position)))
  }

  async tap(...positions: Position[]): Promise<void> {
    for (const position of positions) await this.page.touchscreen.tap(...(await this.pixel(position)))
  }

  /** Drags without releasing the button. */
  async hold(from: Position, to: Position): Promise<void> {
    await this.page.mouse.move(...(await this.pixel(from)))
    await this.page.mouse.down()
    await this.page.mouse.move(...(await this.pixel(to)), { steps: 3 })
  }

  async drag(from: Position, to: Position): Promise<void> {
    await this.hold(from, to)
    await this.page.mouse.up()
  }

  async swipe(from: Position, to: Position): Promise<void> {
    const session = await this.page.context().newCDPSession(this.page)
    for (const [type, position] of [
      ['touchStart', from],
      ['touchMove', to],
    ] as const) {
      const [x, y] = await this.pixel(position)
      await session.send('Input.dispatchTouchEvent', { type, touchPoints: [{ x, y }] })
    }
    await session.send('Input.dispatchTouchEvent', { type: 'touchEnd', touchPoints: [] })
  }

  async select(name: string): Promise<void> {
    await this.page.getByRole('list', { name: 'Features' }).getByRole('button', { name }).click()
  }

  async enter(name: string, text: string): Promise<void> {
    await this.field(name).fill(text)
    await this.field(name).press('Enter')
  }

  async drop(name: string, content: string | object): Promise<void> {
    const text = typeof content === 'string' ? content : JSON.stringify(content)
    await this.page.evaluate(
      ({ name, text }) => {
        const dataTransfer = new DataTransfer()
        dataTransfer.items.add(new File([text], name))
        document.body.dispatchEvent(new DragEvent('drop', { dataTransfer, bubbles: true }))
      },
      { name, text },
    )
  }

  async export(): Promise<string> {
    const [download] = await Promise.all([this.page.waitForEvent('download'), this.button('Export').click()])
    return readFileSync(await download.path(), 'utf8')
  }

  features = async (): Promise<Feature[]> => JSON.parse(await this.export()).features

  async violations(): Promise<string[]> {
    const { violations } = await new AxeBuilder({ page: this.page }).analyze()
    return violations.map(({ id, nodes }) => `${id}: ${nodes[0]?.html}`)
  }
}
