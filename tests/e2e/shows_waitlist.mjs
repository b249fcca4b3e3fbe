// The browser's part of shows/test_waitlist.py.
import assert from 'node:assert/strict';
import { forgetCookies } from './browser.mjs';
import { inBrowser, reloadUntil } from './visit_helpers.mjs';

const [site, , scenarioJson] = process.argv.slice(2);
const params = JSON.parse(scenarioJson);
const product = params.line.replace('/waitlist', '');
const press = (page, name) => page.getByRole('button', { name, exact: true }).click();

await inBrowser('waiting', async ({ signedIn, inMiniApp, checkPage }) => {
  const buyer = await signedIn('phone', params.links[0]);
  await buyer.goto(`${site}${params.line}?quantity=2`);
  await checkPage(buyer, 'join'); // a link alone adds nobody to the waitlist
  assert.equal(await buyer.locator('h1').innerText(), 'Лист ожидания');

  await forgetCookies(buyer);
  await buyer.goto(site + product);
  await checkPage(buyer, 'sold-out');
  await buyer.getByLabel('Сколько мест вам нужно').selectOption('2');
  await press(buyer, 'Встать в очередь');
  await buyer.waitForURL(/\/login/);
  const next = new URL(buyer.url()).searchParams.get('next');
  await buyer.goto(site + params.links[1]);
  await buyer.locator('main button').first().click();
  await buyer.waitForURL((url) => url.pathname !== '/login/link');
  await buyer.goto(site + next, { waitUntil: 'commit' });
  await buyer.getByText('Свободных мест пока нет, а вам нужно 2.').waitFor();
  await checkPage(buyer, 'in-line');

  const app = await inMiniApp(params.bot, params.telegram);
  await app.goto(`${site}/app${product}${new URL(app.url()).hash}`);
  await press(app, 'Встать в очередь');
  await app.getByText('Вы в очереди под номером 2').waitFor();

  const seller = await signedIn('desk', params.seller);
  await seller.goto(`${site}/admin/sales/orders/${params.held}`);
  await seller.locator('form[action$="/cancel"]').evaluate((form) => form.submit());
  await reloadUntil(buyer, buyer.getByRole('heading', { name: 'Ваша очередь подошла' }));
  await checkPage(buyer, 'offer');
  await seller.goto(site + params.line.replace('/shop', '/admin/sales/products'));
  await seller.getByText('Свободных мест нет').waitFor();
  await checkPage(seller, 'seller');
  await press(app, 'Выйти из очереди');
  await app.getByText('Вы вышли из очереди.').waitFor();

  await seller.goto(`${site}/admin${params.shown}`);
  await seller.getByText('Ссылка с меткой источника').click();
  await seller.getByLabel('Где вы разместите ссылку').fill('letter');
  await press(seller, 'Создать ссылку');
  await seller.locator(`input[value="${site}${params.shown}?from=letter"]`).waitFor();
  await checkPage(seller, 'numbers');
  await seller.getByRole('heading', { name: 'Воронка события' }).waitFor();
  await seller.locator('.tabs').getByRole('link', { name: 'Участники' }).click();
  await seller.locator('.chips').getByRole('link', { name: 'Не пришли' }).click();
  await seller.locator('.chips [aria-current]', { hasText: 'Не пришли 1' }).waitFor();
  await checkPage(seller, 'people');
});
