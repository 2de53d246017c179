import type { PersonalTable } from '../personal-table.ts'

const RECORDS_THE_PAST = { unchanged: 'The rows keep the name that the user had at the time.' }

export const NOTICES: PersonalTable = {
  columns: ['created_by'],
  rename: RECORDS_THE_PAST,
  release: RECORDS_THE_PAST,
  erase: (transaction, { name, pseudonym }) =>
    transaction.query('update atelier.notices set created_by = $2 where created_by = $1', [
      name,
      pseudonym,
    ]),
  export: { omitted: 'A notice is about the site.' },
  restore: { followLater: 'id' },
}

/** The audit log and its inbox. */
export const AUDIT: PersonalTable = {
  columns: ['user_name', 'actor'],
  rename: RECORDS_THE_PAST,
  release: RECORDS_THE_PAST,
  erase: { unchanged: 'PersonalData rewrites the entries, which needs the key of their chain.' },
  export: { omitted: 'PersonalData adds the entries, without details about other users.' },
  restore: { step: 'keepAudit' },
}
