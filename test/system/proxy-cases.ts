/** Variables and addresses, and whether curl uses the proxy for them. `PROXY` stands for its address. */
export const LIKE_CURL: readonly (readonly [
  variables: Readonly<Record<string, string>>,
  url: string,
  usesProxy: boolean,
])[] = [
  [{}, 'https://a.test', false],
  [{ HTTPS_PROXY: 'http://PROXY' }, 'https://a.test', true],
  [{ https_proxy: 'PROXY' }, 'https://a.test', true],
  [{ https_proxy: 'PROXY', HTTPS_PROXY: 'other.test' }, 'https://a.test', true],
  [{ https_proxy: '', HTTPS_PROXY: 'PROXY' }, 'https://a.test', true],
  [{ https_proxy: 'PROXY' }, 'http://a.test', false],
  [{ http_proxy: 'PROXY' }, 'http://a.test', true],
  [{ http_proxy: 'PROXY' }, 'https://a.test', false],
  [{ ALL_PROXY: 'PROXY' }, 'https://a.test', true],
  ...(
    [
      ['*', 'a.test', false],
      ['a.test', 'a.test', false],
      ['a.test', 'b.a.test', false],
      ['.a.test', 'a.test', false],
      ['.a.test', 'b.a.test', false],
      ['a.test', 'ba.test', true],
      ['b.a.test', 'a.test', true],
      ['x.test, A.TEST', 'a.test:8443', false],
      ['a.test.', 'a.test', false],
      ['a.test', 'a.test.', false],
      [',', 'a.test', true],
      ['192.0.2.1', '192.0.2.1', false],
      ['2.1', '192.0.2.1', true],
      ['192.0.2.0/24', '192.0.2.1', false],
      ['192.0.2.0/25', '192.0.2.200', true],
      ['192.0.2.0/99', '192.0.2.1', true],
      ['2001:db8::1', '[2001:db8::1]', false],
      ['2001:db8::/32', '192.0.2.1', true],
    ] as const
  ).map(
    ([NO_PROXY, host, uses]) =>
      [{ https_proxy: 'PROXY', NO_PROXY }, `https://${host}`, uses] as const,
  ),
  [{ https_proxy: 'PROXY', no_proxy: 'b.test', NO_PROXY: 'a.test' }, 'https://a.test', true],
]

/** Returns the variables of a case with the address of a proxy. */
export function withProxy(variables: Readonly<Record<string, string>>, address: string) {
  return Object.fromEntries(
    Object.entries(variables).map(([name, value]) => [name, value.replace('PROXY', address)]),
  )
}
