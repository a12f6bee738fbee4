/** Type tags in encoded blocks; never reuse one. They are separate constants so that bundlers can drop unused ones. */
export const gcounter = 1
export const pncounter = 2
export const bcounter = 3
export const gset = 4
export const twoPhaseSet = 5
export const orset = 6
export const lww = 7
export const mvreg = 8
export const ewflag = 9
export const dwflag = 10
export const ormap = 11
export const rga = 12
export const text = 13
export const struct = 14
export const tree = 15
