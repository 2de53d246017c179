// Writes the pages and the schema file that are generated from the program: npm run docs
import { writeFileSync } from 'node:fs'
import { currentSchema, SCHEMA_FILE } from './database-schema.ts'
import { PAGES } from './pages.ts'

for (const [file, page] of Object.entries(PAGES)) writeFileSync(`docs/${file}`, await page())
writeFileSync(SCHEMA_FILE, await currentSchema())
