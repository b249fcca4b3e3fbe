// telegram_widget.mjs SITE PICTURES PORT BOT TOKEN: people link Telegram and sign in by its legacy widget. Its script comes
// from one origin and its button stands in a frame of another, as with the real one; a click opens a popup there, which tells
// the frame who agreed, and the script goes to the site with it. To sign in, the site opens the popup's page itself, which
// leads back with the consent in the fragment.
import assert from 'node:assert/strict';
import { createHash, createHmac } from 'node:crypto';
import { mkdir } from 'node:fs/promises';
import { createServer } from 'node:http';
import { assertAccessibleOn } from './axe.mjs';
import { forgetCookies, onEachScreen } from './browser.mjs';
import { signIn } from './sign_in.mjs';

const [site, images, port, bot, token] = process.argv.slice(2);
await mkdir(images, { recursive: true });
const scripts = `http://127.0.0.1:${port}`;
const frames = `http://localhost:${port}`;

const people = { desk: { id: 424243, username: 'anna_desk', code: '123456784' },
  phone: { id: 424244, username: 'anna_phone', code: '123456785' } };
let person; // who sits in front of Telegram
let date = Math.floor(Date.now() / 1000) - 60; // nobody agrees twice within a second
function consent() {
  date += 1;
  const fields = { id: person.id, first_name: 'Анна & Co', username: person.username, auth_date: date };
  const text = Object.entries(fields).map(([k, v]) => `${k}=${v}`).sort().join('\n');
  return { ...fields, hash: createHmac('sha256', createHash('sha256').update(token).digest()).update(text).digest('hex') };
}

const widget = `{
  const tag = document.currentScript;
  const frame = document.createElement('iframe');
  frame.src = '${frames}/embed/' + tag.dataset.telegramLogin + '?origin=' + encodeURIComponent(location.origin)
    + '&return_to=' + encodeURIComponent(location.href);
  frame.width = 238;
  frame.height = 40;
  frame.style.border = 'none';
  tag.before(frame);
  const goOn = (fields) => { location.href = tag.dataset.authUrl + '&' + new URLSearchParams(fields); };
  if (location.hash) goOn(JSON.parse(decodeURIComponent(escape(atob(location.hash.replace('#tgAuthResult=', ''))))));
  addEventListener('message', (e) => {
    if (e.source === frame.contentWindow && e.origin === '${frames}') goOn(JSON.parse(e.data).auth_data);
  });
}`;
const embedded = `<button>Log in with Telegram</button><script>
  let popup;
  document.querySelector('button').onclick = () => { popup = open('/auth', '_blank', 'width=550,height=450'); };
  addEventListener('message', (e) => {
    if (e.source === popup) parent.postMessage(JSON.stringify({ event: 'auth_user', auth_data: JSON.parse(e.data) }), '*');
  });
</script>`;
// The real one closes itself; here that would be a race with the click.
const popup = () => `<button>Accept</button><script>
  document.querySelector('button').onclick = () => {
    const agreed = ${JSON.stringify(JSON.stringify(consent()))};
    const back = new URLSearchParams(location.search).get('return_to');
    if (back) location.href = back + '#tgAuthResult=' + btoa(unescape(encodeURIComponent(agreed)));
    else opener.postMessage(agreed, location.origin);
  };
</script>`;

let isBlocked = false;
const server = createServer((request, response) => {
  if (isBlocked) return; // the request hangs
  const { pathname } = new URL(request.url, scripts);
  const pages = { '/js/telegram-widget.js': () => widget, [`/embed/${bot}`]: () => embedded, '/auth': popup };
  response.statusCode = pages[pathname] ? 200 : 404;
  response.setHeader('Content-Type', pathname.endsWith('.js') ? 'text/javascript' : 'text/html; charset=utf-8');
  response.end(pages[pathname]?.());
});
await new Promise((listening) => { server.listen(Number(port), listening); });

await onEachScreen(site, async (page, screen) => {
  person = people[screen];
  const agree = async () => {
    const button = page.frameLocator('iframe').getByRole('button', { name: 'Log in with Telegram' });
    const [window] = await Promise.all([page.waitForEvent('popup'), button.click()]);
    await window.getByRole('button', { name: 'Accept' }).click();
  };

  await signIn(page, site, '/profile/identities', { email: `${screen}@example.org`, code: person.code });
  await page.getByRole('button', { name: 'Link Telegram', exact: true }).click();
  await page.waitForURL(`${site}/login/telegram/widget?*`);
  await assertAccessibleOn(screen, page, 'widget', ['iframe']); // which is Telegram's
  await page.screenshot({ path: `${images}/telegram-widget-${screen}.png`, scale: 'css' });
  // Whatever that script may become: it reads nothing of the person's.
  assert.equal(await page.evaluate(() => fetch('/profile/export').then(() => 'read', () => 'refused')), 'refused');
  const widgetPage = page.url();
  isBlocked = true;
  await page.goto(widgetPage, { waitUntil: 'commit' });
  await page.getByRole('link', { name: 'Try another method' }).waitFor();
  await page.screenshot({ path: `${images}/telegram-widget-blocked-${screen}.png`, scale: 'css' });
  isBlocked = false;
  server.closeAllConnections();
  await page.goto(widgetPage);
  await agree();
  await page.waitForURL(`${site}/profile/identities`);
  await page.getByText(person.username).waitFor();

  await forgetCookies(page);
  await page.goto(`${site}/login?next=%2Fprofile`);
  await page.getByRole('link', { name: 'Sign in with Telegram' }).click();
  await page.getByRole('button', { name: 'Accept' }).click();
  await page.waitForURL(`${site}/profile`);
}, [/Content Security Policy/], [scripts, frames]);
server.close();
console.log('linked Telegram and signed in by its widget');
process.exit(0);
