import type { PersonalTable } from '../personal-table.ts'

const SIGNED_OUT = { unchanged: 'The user is signed out first.' }

export const OPENID_SIGN_INS: PersonalTable = {
  columns: ['user_name'],
  rename: SIGNED_OUT,
  release: SIGNED_OUT,
  erase: (transaction, { name }) =>
    transaction.query('delete from atelier.openid_sign_ins where user_name = $1', [name]),
  export: { key: 'id', row: `to_jsonb(own) - 'id_token' - 'id'` },
  // Without its row, a back-channel logout would miss a sign-in.
  restore: { addLater: 'id' },
}

const ENDS_COOKIES = { unchanged: 'The rows keep earlier cookies of the name invalid.' }

export const SIGN_OUTS: PersonalTable = {
  columns: ['user_name'],
  rename: ENDS_COOKIES,
  release: ENDS_COOKIES,
  erase: ENDS_COOKIES,
  export: { omitted: 'The rows only identify cookies.' },
  restore: { step: 'copyRows' },
}

const DELETE_LINKS = 'delete from atelier.sign_in_links where user_name = $1'

export const SIGN_IN_LINKS: PersonalTable = {
  columns: ['user_name'],
  rename: (transaction, { name }) => transaction.query(DELETE_LINKS, [name]),
  release: (transaction, { name }) => transaction.query(DELETE_LINKS, [name]),
  erase: (transaction, { name }) => transaction.query(DELETE_LINKS, [name]),
  export: { omitted: 'The rows are only secrets.' },
  restore: { harmless: 'Backups leave it out.' },
}

const DELETE_TOKENS = `delete from atelier.api_tokens where user_name = $1 returning 'token' as kind, id`

export const API_TOKENS: PersonalTable = {
  columns: ['user_name'],
  rename: (transaction, { name, to }) =>
    transaction.query(
      `update atelier.api_tokens set user_name = $2 where user_name = $1 returning 'token' as kind, id`,
      [name, to],
    ),
  release: (transaction, { name }) => transaction.query(DELETE_TOKENS, [name]),
  erase: (transaction, { name }) => transaction.query(DELETE_TOKENS, [name]),
  export: { key: 'id', row: `to_jsonb(own) - 'token_hash'` },
  restore: { step: 'revokeTokens' },
}

const DELETE_CREDENTIALS = 'delete from atelier.kept_credentials where user_name = $1'

export const KEPT_CREDENTIALS: PersonalTable = {
  columns: ['user_name'],
  rename: (transaction, { name, to }) =>
    transaction.query('update atelier.kept_credentials set user_name = $2 where user_name = $1', [
      name,
      to,
    ]),
  release: (transaction, { name }) => transaction.query(DELETE_CREDENTIALS, [name]),
  erase: (transaction, { name }) => transaction.query(DELETE_CREDENTIALS, [name]),
  export: { key: 'id', row: `to_jsonb(own) - 'sealed'` },
  restore: { followLater: 'id' },
}

const DELETE_SECRETS = 'delete from atelier.secrets where user_name = $1'

export const SECRETS: PersonalTable = {
  columns: ['user_name'],
  rename: (transaction, { name, to }) =>
    transaction.query('update atelier.secrets set user_name = $2 where user_name = $1', [name, to]),
  release: (transaction, { name }) => transaction.query(DELETE_SECRETS, [name]),
  erase: (transaction, { name }) => transaction.query(DELETE_SECRETS, [name]),
  export: { key: 'id', row: `to_jsonb(own) - 'sealed'` },
  restore: { takeLater: 'id' },
}
