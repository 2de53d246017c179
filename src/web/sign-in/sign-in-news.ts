/** The messages between the tabs of a browser. */
type News = 'signed-in' | 'signed-out'

/** The part of the browser's BroadcastChannel that is used here. */
type NewsChannel = Pick<
  BroadcastChannel,
  'postMessage' | 'addEventListener' | 'removeEventListener'
>

/** Notifies the other tabs of this browser about a sign-in or sign-out, and receives their messages. */
export class SignInNews {
  readonly #channel: NewsChannel | undefined

  /** `channel` is undefined in browsers without BroadcastChannel; messages are then not sent. */
  constructor({ channel }: { channel: NewsChannel | undefined }) {
    this.#channel = channel
  }

  /** Sends a message to the other tabs. */
  notify(news: News): void {
    this.#channel?.postMessage(news)
  }

  /** Calls `listener` when another tab sends this message; returns a function that unsubscribes. */
  on(news: News, listener: () => void): () => void {
    const onMessage = ({ data }: MessageEvent): void => {
      if (data === news) listener()
    }
    this.#channel?.addEventListener('message', onMessage)
    return () => this.#channel?.removeEventListener('message', onMessage)
  }
}
