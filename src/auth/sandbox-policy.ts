// The policies under which browsers show users' files. Without `allow-same-origin`, a page has no origin: its requests
// carry no cookie, and it can read no response and no window of Atelier.

/** Lets a page run its scripts without an origin. */
export const SANDBOX = 'sandbox allow-scripts'

/** Like `SANDBOX`, for a page that an IDE shows. Its links, forms, dialogs and downloads work as on any other website. */
export const IDE_SANDBOX = `${SANDBOX} allow-popups allow-popups-to-escape-sandbox allow-forms allow-modals allow-downloads`
