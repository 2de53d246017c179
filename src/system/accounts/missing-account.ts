import { hostname } from 'node:os'
import { AtelierError } from '../../errors.ts'

/** A user who has no account on this server. That says nothing about the server's health. */
export class MissingAccount extends AtelierError {
  constructor(user: string) {
    super('BAD_REQUEST', `${user} has no account on the server ${hostname()}.`)
  }
}
