import type { ApiClient } from './api-client.ts'

/** The base of the classes that call one part of the API. */
export abstract class ApiCalls {
  protected readonly client: Pick<ApiClient, 'request'>

  constructor(options: { readonly client: Pick<ApiClient, 'request'> }) {
    this.client = options.client
  }
}
