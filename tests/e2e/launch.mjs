// The browser's part of live/test_launch.py.
import assert from 'node:assert/strict';
import { scenario, backstage, waitForPlayback } from './live_helpers.mjs';
import { inBrowser, reloadUntil } from './visit_helpers.mjs';

const site = process.argv[2];

await inBrowser('launch', async ({ signedIn, checkPage }) => {
  const [author, buyer, viewer] = await Promise.all(['author', 'buyer', 'viewer'].map((role) => signedIn('desk', scenario[role])));
  const pages = new Set();
  const typed = [];
  let clicks = 0;
  author.on('framenavigated', (frame) => frame === author.mainFrame() && pages.add(new URL(frame.url()).pathname));
  const click = async (target) => { clicks += 1; await target.click(); await author.waitForLoadState(); };
  const link = (name) => click(author.getByRole('link', { name, exact: true }).first());
  const press = (name) => click(author.getByRole('button', { name, exact: true }));
  const type = (label, text) => { typed.push(text); return author.getByLabel(label, { exact: true }).fill(text); };
  const create = async (menuEntry) => { await click(author.locator('.create > summary')); await link(menuEntry); };

  await author.goto(`${site}/admin`);
  await create('Товар');
  await type('Название', scenario.product);
  await type(/^Цена, руб/, '3000');
  await press('Сохранить');
  await press('Начать продажи');

  await create('Событие или вебинар');
  await type('Название', scenario.webinar);
  await click(author.getByRole('radio', { name: /^Вебинар/ }));
  const zone = await author.locator('#time_zone').inputValue();
  await type(/^Начало/, new Date(Date.now() + 600_000).toLocaleString('sv', { timeZone: zone }).slice(0, 16).replace(' ', 'T'));
  await type(/^Описание/, 'Напишем игру вместе.');
  await click(author.locator('button[name=announce]'));
  const event = author.url();
  const stream = await backstage('register');

  await click(author.locator('main a[href^="/admin/posts/new"]'));
  await author.getByLabel('Новости школы').check();
  await click(author.locator('button[value=approve]'));
  await link(scenario.webinar);

  await link('Студия');
  await backstage('stream');
  await press('Выйти в эфир');
  await Promise.all([buyer, viewer].map((page) => page.goto(site + stream).then(() => waitForPlayback(page))));
  await author.getByLabel('Товар', { exact: true }).selectOption({ label: scenario.product });
  await type('Скидка, %', '20');
  await press('Показать предложение');
  const [checkout] = await Promise.all([buyer.waitForEvent('popup'), buyer.getByRole('link', { name: 'Купить' }).click()]);
  await checkout.getByRole('button', { name: /2\s400\s₽/ }).first().click();
  await backstage('pay');
  await author.locator('[data-bought]').filter({ hasText: /2\s400\s₽/ }).waitFor();
  await checkPage(author, 'studio');
  await click(author.locator('.studio-end > summary'));
  await click(author.locator('.studio-end button'));

  await link('Обзор');
  assert.equal(author.url(), event);
  const followUp = author.locator('a[href*="attended"][href*="-event_buyers"][href^="/admin/new-message"]', { hasText: '(1)' });
  await reloadUntil(author, followUp);
  await checkPage(author, 'funnel');
  clicks = 0;
  await click(followUp);
  await type('Тема', 'Спасибо, что пришли');
  await type(/^Текст/, 'Остались вопросы? Ответьте на это сообщение.');
  await click(author.locator('.message-form button:visible'));
  await checkPage(author, 'message');
  await press('Отправить 1 получателю');
  await author.waitForURL(/\/admin\/messages\//);

  console.log(`${pages.size} pages, ${typed.length} fields, ${clicks} clicks from the event to the message:`, ...pages);
  assert.ok(pages.size <= 10 && clicks <= 4);
  assert.equal(new Set(typed).size, typed.length);
});
