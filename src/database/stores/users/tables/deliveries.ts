import type { PersonalTable } from '../personal-table.ts'

const DELETE_WEBHOOKS = 'delete from atelier.webhook_deliveries where user_name = $1'

export const WEBHOOK_DELIVERIES: PersonalTable = {
  columns: ['user_name'],
  rename: (transaction, { name, to }) =>
    transaction.query('update atelier.webhook_deliveries set user_name = $2 where user_name = $1', [
      name,
      to,
    ]),
  release: (transaction, { name }) => transaction.query(DELETE_WEBHOOKS, [name]),
  erase: (transaction, { name }) => transaction.query(DELETE_WEBHOOKS, [name]),
  export: { key: 'id', row: `to_jsonb(own) - 'url'` },
  restore: { harmless: 'A repeated delivery has the same id, and the current secret.' },
}

const DELETE_WEBHOOK_SECRET = 'delete from atelier.webhook_secrets where user_name = $1'

export const WEBHOOK_SECRETS: PersonalTable = {
  columns: ['user_name'],
  rename: (transaction, { name }) => transaction.query(DELETE_WEBHOOK_SECRET, [name]),
  release: (transaction, { name }) => transaction.query(DELETE_WEBHOOK_SECRET, [name]),
  erase: (transaction, { name }) => transaction.query(DELETE_WEBHOOK_SECRET, [name]),
  export: { omitted: 'The rows are only secrets.' },
  restore: { followLater: 'user_name' },
}

const DELETE_MAILS = 'delete from atelier.mail_deliveries where user_name = $1'

export const MAIL_DELIVERIES: PersonalTable = {
  columns: ['user_name'],
  rename: (transaction, { name, to }) =>
    transaction.query('update atelier.mail_deliveries set user_name = $2 where user_name = $1', [
      name,
      to,
    ]),
  release: (transaction, { name }) => transaction.query(DELETE_MAILS, [name]),
  erase: (transaction, { name }) => transaction.query(DELETE_MAILS, [name]),
  export: { key: 'id', row: 'to_jsonb(own)' },
  // What was sent after the backup is not sent again.
  restore: { takeLater: 'id' },
}
