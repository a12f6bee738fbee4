import type { FakeNetwork } from '../../../packages/client/test/webrtc/fake-rtc.ts'
import { Lane } from './lane.ts'
import type { Process } from './scheduler.ts'

/** Returns the `RTCPeerConnection` of a page: that of the network, with event handlers that run in its process. */
export function peerConnections(network: FakeNetwork, process: Process): unknown {
  const events = new Lane(3)
  const inProcess = <Target extends object>(source: Target): Target =>
    new Proxy(source, {
      get(target, name) {
        const member: unknown = Reflect.get(target, name)
        if (typeof member !== 'function') return member
        return name === 'createDataChannel' ? () => inProcess(member.call(target)) : member.bind(target)
      },
      set(target, name, value) {
        const handle = (event: unknown) => events.push(() => value(event), process)
        return Reflect.set(target, name, typeof value === 'function' ? handle : value)
      },
    })
  return new Proxy(network.RTCPeerConnection, {
    construct(Connection, [configuration]) {
      const connection = new Connection(configuration)
      process.resources.add(() => connection.close())
      return inProcess(connection)
    },
  })
}
