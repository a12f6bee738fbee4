/** Browser settings for WebRTC over the loopback interface, without multicast DNS. */

export const chromiumFlags: readonly string[] = [
  '--allow-loopback-in-peer-connection',
  '--disable-features=WebRtcHideLocalIpsWithMdns,MediaRouter',
  // Without a media permission, browsers use only the default route, which the namespace lacks.
  '--use-fake-ui-for-media-stream',
]

export const firefoxPreferences: Readonly<Record<string, boolean | number>> = {
  'media.peerconnection.ice.loopback': true,
  'media.peerconnection.ice.obfuscate_host_addresses': false,
  'media.navigator.permission.disabled': true,
  'permissions.default.camera': 1,
  'permissions.default.microphone': 1,
  'network.manage-offline-status': false,
}
