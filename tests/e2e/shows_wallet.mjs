// The browser's part of shows/test_wallet.py. Prints the events of the calendars as ical.js reads them.
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import ICAL from 'ical.js';
import { inBrowser } from './visit_helpers.mjs';

const [site, , scenarioJson] = process.argv.slice(2);
const { links, bot, telegram, codes, join, calendars } = JSON.parse(scenarioJson);

// What a scanner would read from the screen.
async function codeOnScreen(page) {
  await page.locator('.ticket-qr:visible').waitFor();
  const read = execFileSync('zbarimg', ['-q', '--raw', '--nodbus', 'png:-'], { input: await page.screenshot({ scale: 'css' }) });
  return read.toString().trim().replace(`${site.toUpperCase()}/T/`, '');
}

async function onSite(page, checkPage) {
  await page.locator('.bar a[href="/library"]').click();
  await page.getByRole('link', { name: 'Мои билеты', exact: true }).click();
  await page.getByText('откроется даже без сети').waitFor();
  assert.deepEqual(await page.locator('.ticket-card h2:visible').allTextContents(), ['Вечер вопросов', 'Живой урок', 'Ночь, когда переводят часы']);
  assert.equal(await codeOnScreen(page), codes[0]);
  assert.ok((await page.locator('.ticket-qr:visible').boundingBox()).width >= 300);
  assert.equal(await page.getByRole('link', { name: 'Подключиться' }).getAttribute('href'), join);
  const google = new URL(await page.getByRole('link', { name: 'В Google Календарь' }).first().getAttribute('href'));
  assert.match(`${google.searchParams.get('text')} ${google.searchParams.get('dates')}`, /^Вечер вопросов \d{8}T\d{6}Z\/\d{8}T\d{6}Z$/);
  await page.getByText('Прошедшие, возвращённые').click();
  assert.match(await page.locator('main').innerText(), /Вы передали этот билет[^]*Билет возвращён[^]*Событие отменено[^]*Первая встреча[^]*Событие закончилось/);
  await checkPage(page, 'tickets');
  await page.locator('summary', { hasText: 'Борис Орлов' }).click();
  await page.locator('.ticket-qr:visible').scrollIntoViewIfNeeded();
  assert.equal(await codeOnScreen(page), codes[1], 'one code at a time');
  await page.getByRole('link', { name: 'Страница билета' }).click();
  await page.waitForURL(/\/T\//);
  await page.getByText('откроется даже без сети').waitFor();
}

// In a tab of its own, because a page without a network complains in the console.
async function offline(context) {
  const page = await context.newPage();
  await context.setOffline(true);
  await assert.rejects(page.goto(`${site}/T/${codes[0]}`), /net::/, 'the service worker has no network either');
  const again = await context.newPage();
  for (const [path, code] of [['/tickets', codes[0]], [`/T/${codes[1]}`, codes[1]]]) {
    await again.goto(site + path);
    assert.equal(await codeOnScreen(again), code);
  }
  await context.setOffline(false);
  await again.goto(`${site}/profile`);
  await again.getByRole('button', { name: 'Выйти', exact: true }).click();
  await again.waitForURL(`${site}/login`);
  assert.deepEqual(await again.evaluate(() => caches.keys()), []);
  await context.setOffline(true);
  await assert.rejects(again.goto(`${site}/tickets`), /net::/);
}

async function offlineCopyEndsWithSession(page) {
  const isStored = () => page.evaluate(async () => Boolean(await caches.match('/tickets', { ignoreVary: true })));
  await page.goto(`${site}/tickets`);
  await page.locator('[data-offline]').waitFor();
  await page.evaluate(async () => (await caches.open('private:/tickets'))
    .put('/tickets', new Response('old', { headers: { Date: new Date(Date.now() - 31 * 86_400_000).toUTCString() } })));
  await page.evaluate(async () => (await fetch('/tickets')).text());
  assert.equal(await isStored(), false, 'a copy that is older than any idle session');

  await page.reload();
  await page.locator('[data-offline]').waitFor();
  await page.context().clearCookies();
  await page.goto(`${site}/login`);
  await page.evaluate(async () => { await import(document.querySelector('script[src*=clear_private_caches]').src); });
  assert.equal(await isStored(), false, 'a copy whose session has expired');
}

await inBrowser('wallet', async ({ signedIn, inMiniApp, checkPage }) => {
  const phone = await signedIn('phone', links[0], { colorScheme: 'dark' });
  await onSite(phone, checkPage);
  await offline(phone.context());

  const desk = await signedIn('desk', links[1]);
  await desk.goto(`${site}/tickets`);
  await desk.getByText('Все мои события в календаре').click();
  await desk.getByRole('button', { name: 'Получить ссылку' }).click();
  assert.match(await desk.getByRole('link', { name: 'Открыть в приложении' }).getAttribute('href'), /^webcal:\/\/.*\/events\.ics$/);
  await checkPage(desk, 'calendar');
  await offlineCopyEndsWithSession(desk);

  const app = await inMiniApp(bot, telegram);
  await app.locator('.bar a[href="/library"]').click();
  await app.getByRole('link', { name: 'Мои билеты', exact: true }).click();
  await app.locator('.ticket-qr:visible').waitFor();
  await checkPage(app, 'app');
  assert.equal(await codeOnScreen(app), codes[0]);
  await app.getByRole('link', { name: 'Скачать PDF' }).click();
  assert.equal(await app.evaluate(() => window.told.web_app_open_link.url), `${site}/T/${codes[0]}/ticket.pdf`);
});

const eventsIn = (text) => new ICAL.Component(ICAL.parse(text)).getAllSubcomponents('vevent').map((event) => {
  const { uid, summary, location, startDate, endDate, sequence } = new ICAL.Event(event);
  return { uid, summary, location, start: `${startDate}`, end: `${endDate}`, sequence, status: event.getFirstPropertyValue('status') };
});
console.log(JSON.stringify(calendars.map(eventsIn)));
