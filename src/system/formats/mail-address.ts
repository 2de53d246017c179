export const MAIL_DOMAIN = /^[A-Za-z\d][A-Za-z\d.-]{0,252}$/

/** Exactly one address. It has no `%`, `!` or quotes, with which some mail servers forward to another domain. */
export const MAIL_ADDRESS = /^\w[\w.'+=-]{0,63}@[A-Za-z\d][A-Za-z\d.-]{0,252}$/
