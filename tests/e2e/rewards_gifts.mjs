// rewards_gifts.mjs SITE PICTURES SCENARIO: the browser's part of rewards/test_gifts.py. The author reads Russian.
import assert from 'node:assert/strict';
import { assertAccessibleOn } from './axe.mjs';
import { launch, screens } from './browser.mjs';

const [site, images, scenarioJson] = process.argv.slice(2);
const browser = await launch();
const errors = [];

async function open(options) {
  const page = await (await browser.newContext({ ...screens.desk, locale: 'ru-RU', ...options })).newPage();
  page.setDefaultTimeout(120_000);
  page.on('console', (m) => m.type() === 'error' && !/status of 422/.test(m.text()) && errors.push(m.text()));
  page.on('pageerror', (e) => errors.push(e.message));
  return page;
}

async function checkPage(page, name) {
  await assertAccessibleOn('desk', page, name);
  await page.screenshot({ path: `${images}/gifts-${name}-desk.png`, fullPage: true });
  await page.setViewportSize({ width: 320, height: 700 });
  assert.ok(await page.evaluate(() => document.scrollingElement.scrollWidth <= 320), `${name} is wider than 320 px`);
  await page.screenshot({ path: `${images}/gifts-${name}-phone.png`, fullPage: true });
  await page.setViewportSize(screens.desk.viewport);
}

async function tapGift(page) {
  const players = [];
  page.on('request', (r) => r.url().includes('lottie') && players.push(r.url()));
  await page.goto(`${site}/admin/gifts`);
  await checkPage(page, 'offer');
  assert.equal(await page.locator('.gift-picture img').first().evaluate((img) => img.decode().then(() => img.naturalWidth > 0)), true);
  assert.equal(players.length, 0);
  await page.evaluate(() => { // the animation plays once, for two seconds
    const isMove = ({ target, oldValue }) => target.closest('.gift-picture svg') && oldValue && oldValue !== target.getAttribute('transform');
    new MutationObserver((changes) => { window.hasMoved ||= changes.some(isMove); })
      .observe(document.body, { subtree: true, attributeFilter: ['transform'], attributeOldValue: true });
  });
  await page.getByRole('button', { name: /Показать анимацию/ }).first().click();
  await page.waitForFunction(() => window.hasMoved);
  assert.equal(players.length, 1);
}

async function sendGiftManually(page) {
  await page.goto(`${site}/admin`);
  await page.locator('li', { hasText: /3 ученика окончили курс.*45/ }).getByRole('link', { name: /Подарить/ }).click();
  await page.getByRole('button', { name: /Подарить каждому .*15/ }).click();
  await page.getByText('Отправляем 3 подарка.').waitFor();
}

async function createRule(page) {
  await page.getByRole('link', { name: 'Создать правило' }).click();
  await page.getByText('За последние 30 дней курс окончил').waitFor();
  await page.getByLabel('Лимит звёзд на сутки').fill('10');
  await page.getByRole('button', { name: 'Пересчитать стоимость' }).click();
  await page.getByText('а его лимит — 10 ⭐').waitFor();
  await page.getByLabel('Лимит звёзд на сутки').fill('150');
  await page.getByText('Цена и тираж, канал').click();
  await page.getByLabel('Канал, который').fill('not a channel');
  await page.getByRole('button', { name: 'Сохранить' }).click();
  assert.equal(await page.getByLabel('Канал, который').getAttribute('aria-invalid'), 'true');
  await checkPage(page, 'new-rule');
  await page.getByLabel('Канал, который').fill('');
  await page.getByRole('button', { name: 'Сохранить' }).click();
  await page.getByRole('button', { name: 'Дарить автоматически' }).click();
  await page.getByText('Правило дарит автоматически.').waitFor();
  await checkPage(page, 'rule');
  await page.goto(`${site}/admin/gifts/history`);
  await page.getByText('Изменения в каталоге').click();
  await checkPage(page, 'history');
}

try {
  const page = await open();
  await page.goto(site + JSON.parse(scenarioJson).link);
  await page.locator('main button').first().click();
  await page.waitForURL((url) => !url.pathname.startsWith('/login'));
  await tapGift(page);
  await sendGiftManually(await open({ javaScriptEnabled: false, storageState: await page.context().storageState() }));
  await createRule(page);
  assert.deepEqual(errors, []);
} finally {
  await browser.close();
}
