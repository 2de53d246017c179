// Writes the pages that are generated from the program: npm run docs
import { writeFileSync } from 'node:fs'
import { PAGES } from './pages.ts'

for (const [file, page] of Object.entries(PAGES)) writeFileSync(`docs/${file}`, page())
