// `npm run chaos`. main.ts describes its options.
import { importSource } from '../runner/compile.js'

await importSource('test/chaos/main.ts')
