// The browser's part of shows/test_orders.py.
import assert from 'node:assert/strict';
import { forgetCookies } from './browser.mjs';
import { inBrowser } from './visit_helpers.mjs';

const [site, , scenarioJson] = process.argv.slice(2);
const params = JSON.parse(scenarioJson);

// The buyer is signed out at first. After signing in, the order goes on by itself.
async function orderThree(page, checkPage) {
  await forgetCookies(page);
  await page.goto(`${site}/shops/${params.shop}?from=Пост-42`);
  await page.locator(`a[href^="/shop/${params.attemptProduct}"]`).click();
  await page.locator('.chips').getByRole('link', { name: '3', exact: true }).click();
  await page.locator('.price').getByText('за 3 шт.').waitFor();
  await checkPage(page, 'three');
  await page.getByRole('link', { name: /^Купить за 900/ }).click();
  await page.getByText(/^Войдите, чтобы купить «Попытка» за 900/).waitFor();
  await page.goto(`${site}${params.buyer[1]}&next=${encodeURIComponent(new URL(page.url()).searchParams.get('next'))}`);
  await page.locator('main button').first().click();
  await page.waitForURL('**/profile/sign-in-methods?*'); // a link from staff asks for a permanent sign-in method first
  await page.goto(site + new URL(page.url()).searchParams.get('next'), { waitUntil: 'commit' });
  await page.waitForURL(`${params.sandbox}/yookassa/pay/*`);
}

async function payInDollars(page) {
  await page.goto(`${site}/purchases`);
  await page.getByRole('link', { name: 'Попытка × 3', exact: true }).click();
  await page.getByRole('button', { name: /15/ }).click();
  await page.waitForURL(`${params.sandbox}/stripe/**`);
  const paid = await fetch(`${params.sandbox}/control/payments/${page.url().split('/').pop()}/pay`, { method: 'POST', body: '{}' });
  await page.goto((await paid.json()).return_url);
  await page.locator('h1.finish').waitFor();
  return /purchases\/([0-9a-f-]{36})/.exec(page.url())[1];
}

await inBrowser('orders', async ({ signedIn, inMiniApp, checkPage }) => {
  const buyer = await signedIn('phone', params.buyer[0]);
  await orderThree(buyer, checkPage);
  const order = await payInDollars(buyer);

  const author = await signedIn('desk', params.author);
  await author.goto(`${site}/admin/sales/orders/${order}`);
  await author.getByText('Источник: пост-42').waitFor();
  await author.getByText('Оформить возврат 1 шт. из 3').click();
  await author.getByText(/Покупателю вернётся .?5/).waitFor();
  await author.locator('#piece-reason').fill('хватит двух');
  await checkPage(author, 'piece');
  await author.getByRole('button', { name: 'Вернуть 1 шт.' }).click();
  await author.getByText('возвращено 1 из 3').waitFor();
  await buyer.reload();
  await buyer.getByText('возвращено 1 из 3').waitFor();
  await checkPage(buyer, 'returned');
  await author.goto(`${site}/admin/sales?currency=USD`);
  assert.match(await author.locator('li', { hasText: 'пост-42' }).innerText(), /^пост-42\s+1 оплаченный заказ\s+\D?10\D*$/);
  await checkPage(author, 'sources');

  const app = await inMiniApp(params.bot, params.telegram);
  await app.waitForFunction(() => window.miniApp && document.querySelector('h1'));
  await app.evaluate((path) => window.miniApp.show(path), `/shop/${params.free}`);
  await app.getByText('Одно место на человека.').waitFor();
  assert.doesNotMatch(await app.locator('.offer').innerText(), /₽|Купить|промокод|оферт/i);
  await checkPage(app, 'free');
  await app.locator('.card').getByRole('button', { name: 'Занять место' }).click();
  await app.getByRole('heading', { name: 'Готово!' }).waitFor();
  await checkPage(app, 'taken');
});
