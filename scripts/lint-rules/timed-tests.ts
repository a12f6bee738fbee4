/** Finds what makes a test depend on the speed of the machine. */

const belowMinute = String.raw`(?:[1-5]?\d_?)?\d{3}`

const rules: readonly (readonly [RegExp, string])[] = [
  [
    /(?<![.\w])delay\((?!\w+:)|await setTimeout\(|=> setTimeout\(\w+,|setTimeout\(resolve,|\.waitForTimeout\(/,
    'Wait for an outcome with `until` or `expect.poll`. Where time is an input of the test, use `pace`.',
  ],
  [
    /expect\((?:Date|performance)\.now\(\) - /,
    'Do not assert elapsed time: control the clock, or measure it in a benchmark.',
  ],
  [
    new RegExp(String.raw`\btimeout: ${belowMinute}\b|(?:^ *\}|\b(?:until|eventually|waitFor)\(.*), ${belowMinute}\)$`),
    'A timeout below a minute fails on a busy machine: keep the default, or use `patienceMs`.',
  ],
]

/** A comment that exempts the next line, and gives the reason. */
const exemption = /^ *\/\/ Timed: \S/

/** Returns `LINE: ADVICE` for each finding in the source of a test. */
export function findTimedSteps(source: string): string[] {
  const lines = source.split('\n')
  return lines.flatMap((line, i) =>
    exemption.test(lines[i - 1] ?? '')
      ? []
      : rules.filter(([rule]) => rule.test(line)).map(([, advice]) => `${i + 1}: ${advice}`),
  )
}
