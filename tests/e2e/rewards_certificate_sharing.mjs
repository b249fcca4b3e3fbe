// rewards_certificate_sharing.mjs SITE PICTURES SCENARIO: the browser's part of rewards/test_certificate_sharing.py. Its people read Russian.
import assert from 'node:assert/strict';
import { readFile, writeFile } from 'node:fs/promises';
import { assertAccessibleOn } from './axe.mjs';
import { launch, screens } from './browser.mjs';
import { initData } from './telegram_init_data.mjs';

const [site, images, scenarioJson] = process.argv.slice(2);
const params = JSON.parse(scenarioJson);
const address = `${site}/certificates/${params.code}`;
const browser = await launch();
const errors = [];

async function visitor(screen, link, options = {}) {
  const page = await (await browser.newContext({ ...screens[screen], locale: 'ru-RU', ...options })).newPage();
  page.setDefaultTimeout(120_000);
  page.on('console', (m) => m.type() === 'error' && !/status of (404|422)/.test(m.text()) && errors.push(m.text()));
  page.on('pageerror', (e) => errors.push(e.message));
  if (link) {
    await page.goto(site + link);
    await page.locator('main button').first().click();
    await page.waitForURL('**/dashboard');
  }
  return page;
}

async function checkPage(page, screen, name) {
  await assertAccessibleOn(screen, page, name);
  await page.screenshot({ path: `${images}/holder-${name}-${screen}.png`, fullPage: true, scale: 'css' });
  await page.setViewportSize({ width: 320, height: 700 });
  assert.ok(await page.evaluate(() => document.scrollingElement.scrollWidth <= 320), `${name} is wider than 320 px`);
  await page.setViewportSize(screens[screen].viewport);
}

const inLibrary = (page) => page.evaluate(async () => (await (await fetch('/library')).text()).includes('href="/certificates"'));

async function closePage(page) {
  await page.getByText('Закрыть страницу от других').click();
  await page.getByRole('button', { name: 'Закрыть страницу' }).click();
  await page.getByRole('button', { name: 'Скачать PDF' }).waitFor();
  assert.equal((await fetch(address)).status, 404);
}

async function learn() {
  const page = await visitor('phone', params.learner);
  assert.equal(await inLibrary(page), false);
  await page.getByRole('link', { name: 'Что для этого нужно' }).click();
  await page.getByRole('link', { name: 'К урокам' }).waitFor();
  await checkPage(page, 'phone', 'missing');
}

async function enterName() {
  const page = await visitor('phone', params.nameless, { javaScriptEnabled: false });
  await page.getByRole('link', { name: 'Получить сертификат' }).click();
  for (const name of ['Вера 007', 'Вера Ким']) {
    await page.getByLabel('Ваше имя').fill(name);
    await page.getByRole('button', { name: 'Получить сертификат' }).click();
    await page.locator(name === 'Вера Ким' ? '.paper' : `[aria-invalid=true][value="${name}"]`).waitFor();
  }
  await Promise.all([page.waitForEvent('download'), page.getByRole('button', { name: 'Скачать PDF' }).click()]);
}

async function viewCertificate() {
  const page = await visitor('desk', params.holder);
  assert.equal(await inLibrary(page), true);
  await checkPage(page, 'desk', 'dashboard');
  const { courses } = await page.evaluate(async () => (await fetch('/v1/me/dashboard')).json());
  assert.deepEqual([courses[0].certificate.state, site + courses[0].certificate.path], ['issued', address]);
  await page.getByRole('link', { name: 'Посмотреть итог' }).click();
  await checkPage(page, 'desk', 'finished');
  const finished = page.url();
  await page.getByRole('button', { name: 'Поделиться' }).click();
  await page.waitForURL(`${address}?then=link`);
  await page.goto(finished);
  assert.ok((await page.getByRole('link', { name: 'Поделиться' }).getAttribute('data-share')).endsWith(` ${address}`));
  await page.getByRole('link', { name: 'Открыть сертификат' }).click();
  await closePage(page);
  await checkPage(page, 'desk', 'own');
  const [file] = await Promise.all([page.waitForEvent('download'), page.getByRole('button', { name: 'Скачать PDF' }).click()]);
  await file.saveAs(`${images}/holder.pdf`);
  assert.match(await readFile(await file.path(), 'latin1'), /^%PDF/);
  await closePage(page);
  await page.route('https://www.linkedin.com/**', (route) => route.fulfill({ body: 'LinkedIn' }));
  await page.getByRole('button', { name: 'LinkedIn' }).click();
  await page.waitForURL((url) => url.searchParams.get('certUrl') === address);
  await page.goto(`${site}/certificates`);
  await checkPage(page, 'desk', 'list');
}

async function viewInMiniApp() {
  const page = await visitor('phone');
  await page.addInitScript(() => {
    window.opened = [];
    window.TelegramWebviewProxy = { postEvent: (type, data) => /^web_app_open/.test(type) && window.opened.push(JSON.parse(data)) };
  });
  await page.goto(`${site}/app#${new URLSearchParams({ tgWebAppData: initData(params.bot, params.telegram), tgWebAppVersion: '8.0' })}`);
  await page.locator('.bar a[href="/library"]').waitFor();
  await page.getByRole('link', { name: 'Открыть сертификат' }).click();
  await closePage(page);
  await page.locator('.bar a[href="/library"]').click();
  await page.locator('[data-kind=course_completed] a').click();
  await page.locator('.finale').waitFor();
  await checkPage(page, 'phone', 'finished');
  await page.getByRole('button', { name: 'Поделиться' }).click();
  await page.waitForFunction((code) => JSON.stringify(window.opened).includes(code) && window.opened.pop(), params.code);
  await closePage(page);
  await checkPage(page, 'phone', 'app');
  await page.getByRole('button', { name: 'Скачать PDF' }).click();
  const { url } = await (await page.waitForFunction(() => window.opened[0])).jsonValue();
  assert.equal((await fetch(url)).headers.get('Content-Type'), 'application/pdf'); // Telegram has no session here
}

async function verifyCertificate() {
  const page = await visitor('phone');
  await page.goto(address);
  assert.equal(await page.locator('head meta[name=robots]').getAttribute('content'), 'noindex');
  assert.match(await page.locator('head meta[property="og:description"]').getAttribute('content'), /Анна Петрова/);
  const preview = await page.locator('head meta[property="og:image"]').getAttribute('content');
  await writeFile(`${images}/holder-preview.jpg`, Buffer.from(await (await fetch(preview)).arrayBuffer()));
  assert.deepEqual(await page.evaluate(async (src) => {
    const image = Object.assign(new Image(), { src });
    await image.decode();
    return [image.width, image.height];
  }, preview), [1200, 630]);
  await page.getByText('Сертификат подлинный').waitFor();
  await checkPage(page, 'phone', 'public');
  await page.getByText('Файлы и их проверка').click();
  const buffer = Buffer.from(await (await fetch(`${address}/credential.jws`)).text());
  await page.getByRole('link', { name: 'Проверка сертификата' }).click();
  await page.locator('#file').setInputFiles({ name: 'credential.jws', mimeType: 'text/plain', buffer });
  await page.getByRole('button', { name: 'Проверить подпись' }).click();
  await page.getByRole('status').getByText('Сертификат подлинный').waitFor();
  await checkPage(page, 'phone', 'check');
  console.log(`the signed file has ${buffer.length} bytes`);
}

try {
  for (const visit of [learn, enterName, viewCertificate, viewInMiniApp, verifyCertificate]) await visit();
  assert.deepEqual(errors, []);
} finally {
  await browser.close();
}
