import { readFileSync } from 'node:fs'
import t from 'tap'
import { describeSchema, SCHEMA_FILE } from '../../docs/generators/database-schema.ts'
import { sharedDatabase } from '../fixtures/database.ts'

const schema = readFileSync(new URL(`../../${SCHEMA_FILE}`, import.meta.url), 'utf8')

t.test(`${SCHEMA_FILE} matches the output of "npm run docs"`, async (t) => {
  t.equal(schema, await describeSchema(await sharedDatabase(t)))
})

t.test('the schema file is valid SQL, and creates as many objects as the migrations', async (t) => {
  const database = await sharedDatabase(t)
  const countObjects = () =>
    database.query(
      `select type, count(*) from pg_depend, pg_identify_object(classid, objid, objsubid)
       where schema = 'atelier' and deptype = 'n' and refclassid = 'pg_namespace'::regclass group by type order by type`,
    )
  const migrated = await countObjects()
  await database.query('drop schema atelier cascade')
  await database.query(schema)
  t.strictSame(await countObjects(), migrated)
  t.equal(await describeSchema(database), schema)
})

t.test('each table needs a comment, and each comment a table', async (t) => {
  const database = await sharedDatabase(t)
  await database.query('drop table atelier.samples')
  await t.rejects(describeSchema(database), /The table samples has a comment, but does not exist/)
  await database.query('create table atelier.pets ()')
  await t.rejects(describeSchema(database), /Add a comment for the table pets/)
})
