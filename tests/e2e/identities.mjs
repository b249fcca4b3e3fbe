// identities.mjs SITE: two OpenID providers on loopback, one like Google and one like Telegram, and people's browsers in
// front of them and of the site. Prints the issuers, waits for a line that says the site is there, then runs.
import assert from 'node:assert/strict';
import { generateKeyPairSync } from 'node:crypto';
import { createServer } from 'node:http';
import { createInterface } from 'node:readline';
import Provider from 'oidc-provider';

const [site] = process.argv.slice(2);

let keys = 0;
const newKey = (type, options) => ({ ...generateKeyPairSync(type, options).privateKey.export({ format: 'jwk' }), use: 'sig',
  kid: `key-${(keys += 1)}` });

class Issuer {
  constructor(client, alg, people) {
    Object.assign(this, { client, alg, people, signsInAs: null });
  }

  async start() {
    const server = createServer((request, response) => this.answer(request, response));
    await new Promise((listening) => { server.listen(0, '127.0.0.1', listening); });
    this.url = `http://127.0.0.1:${server.address().port}`;
    this.changeKeys();
  }

  // Rotates the signing key. The key set also has an Ed25519 key, a type that the site does not support.
  changeKeys() {
    const people = this.people;
    this.provider = new Provider(this.url, {
      clients: [{ ...this.client, id_token_signed_response_alg: this.alg, response_types: ['code'],
        grant_types: ['authorization_code'] }],
      jwks: { keys: [newKey('ed25519'), this.alg === 'ES256' ? newKey('ec', { namedCurve: 'P-256' })
        : newKey('rsa', { modulusLength: 2048 })] },
      enabledJWA: { idTokenSigningAlgValues: ['RS256', 'ES256', 'EdDSA'] },
      cookies: { keys: ['a key of this test'] },
      claims: { openid: ['sub', 'id'], email: ['email', 'email_verified'],
        profile: ['given_name', 'family_name', 'preferred_username'] },
      conformIdTokenClaims: false,
      pkce: { required: () => true },
      features: { devInteractions: { enabled: false } },
      interactions: { url: (_, interaction) => `/interaction/${interaction.uid}` },
      findAccount: (_, id) => ({ accountId: id, claims: () => ({ sub: id, ...people[id] }) }),
      async loadExistingGrant({ oidc }) {
        const grant = new oidc.provider.Grant({ clientId: oidc.client.clientId, accountId: oidc.session.accountId });
        grant.addOIDCScope('openid email profile');
        await grant.save();
        return grant;
      },
    });
    this.serve = this.provider.callback();
  }

  answer(request, response) {
    if (!request.url.startsWith('/interaction/')) return this.serve(request, response);
    const result = this.signsInAs ? { login: { accountId: this.signsInAs } } : { error: 'access_denied' };
    return this.provider.interactionFinished(request, response, result);
  }
}

// Keeps cookies for each origin and follows redirects, as a browser does.
class Browser {
  jars = new Map();

  async open(url, form) {
    for (let hops = 0; hops < 20; hops += 1) {
      const { origin } = new URL(url);
      const jar = this.jars.get(origin) ?? this.jars.set(origin, new Map()).get(origin);
      const response = await fetch(url, { redirect: 'manual', method: form ? 'POST' : 'GET',
        body: form && new URLSearchParams(form),
        headers: { Accept: 'text/html', 'Accept-Language': 'en', Cookie: [...jar].map((c) => c.join('=')).join('; ') } });
      for (const line of response.headers.getSetCookie()) {
        const [, name, value] = /^([^=]+)=([^;]*)/.exec(line);
        if (value === '') jar.delete(name);
        else jar.set(name, value);
      }
      const text = await response.text();
      const next = response.headers.get('location');
      if (!next) return { status: response.status, url, text };
      url = new URL(next, url).href;
      form = undefined;
    }
    throw new Error('too many redirects');
  }

  async fields(path) {
    const { text } = await this.open(`${site}${path}`);
    return Object.fromEntries([...text.matchAll(/name="(\w+)" value="([^"]*)"/g)].map(([, name, value]) => [name, value]));
  }

  async signInByCode(email, code) {
    const { csrf } = await this.fields('/login');
    const page = await this.open(`${site}/login`, { csrf, email, code });
    assert.equal(new URL(page.url).pathname, '/profile/sign-in-methods');
  }

  // The page that the user ends on, after signing in and consenting on Stepik.
  async agreeing(page, stepik) {
    if (!page.url.includes('/oauth2/authorize/')) return page;
    const hidden = Object.fromEntries([...page.text.matchAll(/name="(\w+)" value="([^"]*)">/g)]
      .map(([, name, value]) => [name, value.replaceAll('&amp;', '&')]));
    return this.open(`${new URL(page.url).origin}/oauth2/authorize/`, { ...hidden, allow: '1', user: String(stepik) });
  }

  async signIn(provider, stepik) {
    return this.agreeing(await this.open(`${site}/login/${provider}`), stepik);
  }

  async link(provider, stepik) {
    const { csrf } = await this.fields('/profile/identities');
    return this.agreeing(await this.open(`${site}/profile/identities/${provider}/link`, { csrf }), stepik);
  }

  async unlink(provider) {
    const { csrf } = await this.fields('/profile/identities');
    return this.open(`${site}/profile/identities/${provider}/unlink`, { csrf });
  }
}

const google = new Issuer({ client_id: 'google-client', client_secret: 'google-secret-of-test',
  token_endpoint_auth_method: 'client_secret_post', redirect_uris: [`${site}/login/google/callback`] }, 'RS256', {
  'g-anna': { email: 'anna@example.org', email_verified: true, given_name: 'Anna' },
  'g-vera': { email: 'vera@example.org', email_verified: true, given_name: 'Vera' },
});
const telegram = new Issuer({ client_id: 'telegram-client', client_secret: 'telegram-secret-of-test',
  token_endpoint_auth_method: 'client_secret_basic', redirect_uris: [`${site}/login/telegram/callback`] }, 'ES256', {
  't-anna': { id: 424242, preferred_username: 'anna_tg' },
});
await google.start();
await telegram.start();
console.log(JSON.stringify({ google: google.url, telegram: telegram.url }));
const lines = createInterface({ input: process.stdin })[Symbol.asyncIterator]();
const { stepik, newcomer } = JSON.parse((await lines.next()).value);

const assertOnDashboard = (page) => assert.equal(page.url, `${site}/dashboard`, page.text);
const expectText = (page, text) => assert.ok(page.text.includes(text), `${page.url} does not say "${text}":\n${page.text}`);

// Anna uses an account here. Google's assertion about her email alone does not open it.
const anna = new Browser();
await anna.signInByCode('anna@example.org', '123456789');
google.signsInAs = 'g-anna';
expectText(await new Browser().signIn('google'), 'the same email address as this Google account');
telegram.signsInAs = 't-anna';
expectText(await new Browser().signIn('telegram'), 'This Telegram account is not linked to any user');

for (const provider of ['google', 'telegram', 'stepik']) {
  const page = await anna.link(provider, stepik);
  assert.equal(page.url, `${site}/profile/identities`, page.text);
  expectText(page, { google: 'anna@example.org', telegram: 'anna_tg', stepik: String(stepik) }[provider]);
}
for (const provider of ['google', 'telegram', 'stepik']) assertOnDashboard(await new Browser().signIn(provider, stepik));
console.log('linked, and signed in by each');

google.changeKeys();
telegram.changeKeys();
for (const provider of ['google', 'telegram']) assertOnDashboard(await new Browser().signIn(provider));
console.log('signed in after the keys changed');

// A student who has just enrolled has no account yet: Stepik's assertion is enough, now and later.
for (let times = 0; times < 2; times += 1) assertOnDashboard(await new Browser().signIn('stepik', newcomer));
console.log('enrolled, and in');

const boris = new Browser();
await boris.signInByCode('boris@example.org', '223456789');
for (const provider of ['google', 'telegram', 'stepik'])
  expectText(await boris.link(provider, stepik), 'is linked to another user');

google.signsInAs = null;
expectText(await new Browser().signIn('google'), 'Sign-in with Google was cancelled');
google.signsInAs = 'g-vera';
assertOnDashboard(await new Browser().signIn('google')); // nobody has her email: she is new here
google.signsInAs = 'g-anna';
await anna.unlink('google');
expectText(await new Browser().signIn('google'), 'the same email address as this Google account');
console.log('refused, created, unlinked');
process.exit(0);
