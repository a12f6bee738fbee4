/** The person's fingerprint, devices and recovery code, or the ways to unlock this device. */
import type { Encryption } from '@joinery/client/encrypted'
import type { ReactElement } from 'react'
import { useAsk } from '../ui/ask.tsx'
import { TaskButton } from './task.tsx'
import { useKeys } from './use-encryption.ts'

interface KeysProps {
  readonly keys: Encryption
}

export function Keys(): ReactElement {
  const keys = useKeys()
  const { state, error } = keys.status
  return (
    <div className="keys">
      {state === 'loading' && <p>Your keys are loading. The first time, this needs a connection.</p>}
      {state === 'ready' && <Ready keys={keys} />}
      {state === 'locked' && <Locked keys={keys} />}
      {state === 'forked' && <p>The server’s list of your devices contradicts the list on this device.</p>}
      {(state === 'locked' || state === 'forked') && <Reset keys={keys} />}
      {error && <p role="alert">Your keys could not be checked: {error.message}.</p>}
    </div>
  )
}

function Ready({ keys }: KeysProps): ReactElement {
  const { fingerprint, devices, hasRecoveryCode } = keys.status
  const ask = useAsk()
  const approve = async (): Promise<void> => {
    const code = await ask({ title: 'Code on your new device', action: 'Approve' })
    if (code) await keys.approveDevice(code)
  }
  const createCode = async () => (
    <>
      <strong>Keep this code secret</strong> and safe. It is shown only once.{' '}
      <code className="key-code is-secret">{await keys.createRecoveryCode()}</code>
    </>
  )
  return (
    <>
      <h3>Fingerprint</h3>
      <p>
        Others compare it to know that it is you. <code className="key-code">{fingerprint}</code>
      </p>
      <h3>Recovery</h3>
      <p>If you lose your devices, only a recovery code can open your private pages.</p>
      <TaskButton label={hasRecoveryCode ? 'Replace the recovery code' : 'Create a recovery code'} task={createCode} />
      <h3>Devices</h3>
      <ul>
        {devices.map(({ id, name, isCurrent, addedAtMs }) => (
          <li key={id}>
            {isCurrent ? 'This browser' : name}
            {addedAtMs !== undefined && `, added ${new Date(addedAtMs).toLocaleString()}`}
            {!isCurrent && <TaskButton label="Remove" task={() => keys.removeDevice(id)} />}
          </li>
        ))}
      </ul>
      <TaskButton label="Approve a device" task={approve} />
    </>
  )
}

function Locked({ keys }: KeysProps): ReactElement {
  const ask = useAsk()
  const recover = async (): Promise<void> => {
    const code = await ask({ title: 'Your recovery code', action: 'Unlock' })
    if (code) await keys.recover(code)
  }
  const request = async () => (
    <>
      On your other device, open “Your keys”, choose “Approve a device” and enter:{' '}
      <code className="key-code">{await keys.requestApproval()}</code>
    </>
  )
  return (
    <>
      <p>Your keys are not in this browser yet.</p>
      <TaskButton label="Approve from another device" task={request} />
      <TaskButton label="Enter the recovery code" task={recover} />
    </>
  )
}

function Reset({ keys }: KeysProps): ReactElement {
  return (
    <details>
      <summary>Start over with new keys</summary>
      <p>You lose the private pages that this browser cannot open, unless another owner shares them again.</p>
      <TaskButton label="Replace my keys" task={() => keys.resetIdentity()} />
    </details>
  )
}
