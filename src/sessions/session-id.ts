import { customAlphabet } from 'nanoid'

export const SESSION_ID = /^[0-9a-z]{12}$/

export const newSessionId = customAlphabet('0123456789abcdefghijklmnopqrstuvwxyz', 12)
