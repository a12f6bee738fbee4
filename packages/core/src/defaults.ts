/** Default values for `lww` fields. A separate entry point, so that it is bundled only when used. */
export { type Defaults, type WithDefaults, withDefaults } from './defaults/record.ts'
export type { DefaultedRegister, DefaultedSpec } from './defaults/register.ts'
export { unset } from './defaults/unset.ts'
