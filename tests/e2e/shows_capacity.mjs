// A sold-out course as a latecomer, the holder of a seat and the seller see it. The seller adds a seat.
import assert from 'node:assert/strict';
import { inBrowser } from './visit_helpers.mjs';

const site = process.argv[2];
const params = JSON.parse(process.argv[4]);

await inBrowser('stocks', async ({ signedIn, checkPage }) => {
  const other = await signedIn('phone', params.other);
  await other.goto(`${site}/shop/${params.product}`);
  assert.equal(await other.locator('[data-seats]').innerText(), 'Мест нет');
  assert.equal(await other.locator('button[name=payment_method]').count(), 0);
  await checkPage(other, 'sold-out');

  const holder = await signedIn('phone', params.holder);
  await holder.goto(`${site}/shop/${params.product}`);
  await holder.locator(`.notice a[href="/purchases/${params.order}"]`).click();
  await holder.getByText(/Место за вами/).waitFor();
  await checkPage(holder, 'held');

  const seller = await signedIn('desk', params.seller);
  await seller.goto(`${site}/admin/sales/products/${params.product}`);
  assert.equal(await seller.locator('[data-seats]').innerText(), 'Занято мест: 3 из 3, из них ждут оплаты: 2');
  await seller.getByLabel('Сколько мест').fill('4');
  await seller.getByRole('button', { name: 'Сохранить' }).click();
  await seller.getByText('Занято мест: 3 из 4').waitFor();
  await checkPage(seller, 'form');

  await other.goto(`${site}/shop`);
  assert.match(await other.locator(`.card:has(a[href="/shop/${params.product}"])`).innerText(), /Осталось 1 место/);
});
