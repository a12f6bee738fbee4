/**
 * Prints a size, and fails the process if it exceeds the limit.
 * @param {string} name @param {number} limitBytes @param {number} bytes
 */
export function report(name, limitBytes, bytes) {
  console.log(`  ${name}: ${bytes} B, ${bytes > limitBytes ? 'ABOVE the limit of' : 'limit'} ${limitBytes} B`)
  if (bytes > limitBytes) process.exitCode = 1
}
