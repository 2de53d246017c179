import t from 'tap'
import {
  parseAccountName,
  parseAddresses,
  parseChoice,
  parseIssuer,
  parseList,
  parseNetwork,
  parsePlainPath,
  parseSite,
} from '../../src/setup/parse-answers.ts'

t.test('the name of the site works as people paste it', async (t) => {
  const forms = [' https://Work.Example.ORG/ ', 'HTTP://work.example.org', '"work.example.org."']
  for (const text of [...forms, '<https://work.example.org:443/#top>\r'])
    t.equal(parseSite(text), 'work.example.org', text)
  t.equal(parseSite('Büro.example.org'), 'xn--bro-hoa.example.org')
  t.equal(parseSite('10.0.0.5'), '10.0.0.5')
  t.throws(() => parseSite('work.example.org:8443'), /uses port 443/)
  t.throws(() => parseSite('https://example.org/work'), /below a path/)
  for (const text of ['', 'a b', 'ada@example.org', 'a;b', '*.example.org', '-a.org', 'a..b'])
    t.throws(() => parseSite(text), /is not a host name/, text)
})

t.test('an account keeps its capitals only if it exists with them', async (t) => {
  t.equal(
    parseAccountName(' Ada ', () => false),
    'ada',
  )
  t.equal(
    parseAccountName('EXAMPLE\\Ada', () => true),
    'EXAMPLE\\Ada',
  )
  for (const text of ['', 'ada king', '-ada', 'ada:0', '1000'])
    t.throws(() => parseAccountName(text, () => false), /is not a name for an account/, text)
})

t.test('choices, lists and issuers ignore what does not matter', async (t) => {
  t.equal(parseChoice(' Self Signed', ['files', 'self-signed']), 'self-signed')
  t.throws(() => parseChoice('self', ['files', 'self-signed']), /not one of: files, self-signed/)
  t.strictSame(parseList('stat201, "Teaching Staff",,stat201 '), ['stat201', 'Teaching Staff'])
  t.throws(() => parseList(' , '), /one or more/)
  const metadata = 'HTTPS://SSO.example.org/realms/Uni/.well-known/openid-configuration'
  t.equal(parseIssuer(metadata), 'https://sso.example.org/realms/Uni')
  t.equal(parseIssuer('https://sso.example.org/'), 'https://sso.example.org/')
  t.throws(() => parseIssuer('sso.example.org'), /is not a URL/)
})

t.test('networks are IPv4 and not the whole internet', async (t) => {
  t.equal(parseNetwork(' 10.0.0.11 / 24'), '10.0.0.0/24')
  for (const text of ['10.0.0.0', '10.0/8', 'fd00::/64', '10.0.0.0/33'])
    t.throws(() => parseNetwork(text), /is not an IPv4 network/, text)
  t.throws(() => parseNetwork('0.0.0.0/0'), /too widely/)
  t.strictSame(parseAddresses('10.0.0.5, 10.1.0.0/16 10.0.0.6'), [
    '10.0.0.5',
    '10.1.0.0/16',
    '10.0.0.6',
  ])
  t.throws(() => parseAddresses('balancer'), /is not an IPv4 address/)
})

t.test('a path cannot add a directive to nginx', async (t) => {
  t.equal(parsePlainPath(' /srv/homes/ '), '/srv/homes')
  t.throws(() => parsePlainPath('/a.pem; root /'), /special characters/)
})
