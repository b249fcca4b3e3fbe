// shows_tickets.mjs SITE PICTURES SCENARIO: the browser's part of shows/test_tickets.py.
import assert from 'node:assert/strict';
import { inBrowser } from './visit_helpers.mjs';

const [site, , scenarioJson] = process.argv.slice(2);
const params = JSON.parse(scenarioJson);
const taps = [];
const tap = (control) => { taps.push(control); return control.click(); };
const assertTaps = (count) => assert.equal(taps.splice(0).length, count);
const press = (page, name) => tap(page.getByRole('button', { name }));

await inBrowser('tickets', async ({ signedIn, checkPage }) => {
  const [anna, friend, seller] = await Promise.all([signedIn('phone', params.anna), signedIn('phone', params.friend), signedIn('desk', params.seller)]);

  await anna.goto(`${site}/tickets`);
  const transfer = anna.locator(`[href="/tickets/${params.tickets[0]}/transfer"]`);
  await transfer.evaluate((a) => { a.closest('details').open = true; }); // as it is for a person with one ticket
  await tap(transfer);
  await press(anna, 'Создать ссылку для друга');
  const link = await anna.getByLabel('Отправьте эту ссылку другу').inputValue();
  assertTaps(2);
  await checkPage(anna, 'link');
  await friend.goto(link);
  await checkPage(friend, 'offer');
  await press(friend, 'Принять билет');
  await friend.locator('.ticket-qr').waitFor();
  assertTaps(1);
  await tap(friend.getByRole('link', { name: 'Вернуть билет' }));
  await friend.getByText(/К возврату: 250\s₽.*50\s% цены/).waitFor();
  await friend.getByText('Деньги получите не вы').waitFor();
  await checkPage(friend, 'return');
  await press(friend, 'Вернуть билет');
  await friend.getByText('Билет возвращён').waitFor();
  assertTaps(2);

  await anna.goto(`${site}/tickets/${params.tickets[2]}/name`);
  await anna.getByLabel('Кто придёт по этому билету?').fill('Мария Петрова');
  await checkPage(anna, 'name');
  await press(anna, 'Сохранить');
  await anna.getByText('Мария Петрова').first().waitFor();

  await anna.goto(`${site}/tickets/${params.late}/return`);
  await press(anna, 'Запросить возврат');
  await anna.getByText('Мы сообщим ответ продавца').waitFor();
  await seller.goto(`${site}/admin`);
  await seller.locator('a[href$="/refund-requests"]').click();
  await checkPage(seller, 'requests');
  await press(seller, /Вернуть 500/);
  await seller.getByText('Просьб без ответа нет').waitFor();
});
