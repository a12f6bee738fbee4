#!/usr/bin/env node
import { systemEnvironment } from './environment.ts'
import { run } from './program.ts'
import { boundYoungGeneration } from './young-generation.ts'

boundYoungGeneration()
process.exitCode = await run(process.argv.slice(2), systemEnvironment())
