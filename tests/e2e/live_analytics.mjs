// The browser's part of live/test_analytics.py.
import assert from 'node:assert/strict';
import { inBrowser } from './visit_helpers.mjs';

const [site, , scenarioJson] = process.argv.slice(2);
const params = JSON.parse(scenarioJson);

await inBrowser('live-numbers', async ({ signedIn, inMiniApp, checkPage }) => {
  const app = await inMiniApp(params.bot, params.telegram);
  await app.goto(`${site}/app/live/${params.show}${new URL(app.url()).hash}`);
  await app.getByLabel('4 из 5').check();
  await app.getByLabel('Несколько слов, если хотите').fill('Спасибо, всё понятно');
  await checkPage(app, 'rating');
  await app.getByRole('button', { name: 'Отправить оценку' }).click();
  await app.getByText('Ваша оценка: 4 из 5').waitFor();

  const author = await signedIn('desk', params.seller);
  await author.goto(`${site}/admin/events/${params.show}/live/analytics`);
  await checkPage(author, 'numbers');

  // From the list of events to the studio: two clicks and a title.
  await author.goto(`${site}/admin/events`);
  await author.getByRole('link', { name: 'Новый вебинар' }).click();
  await author.locator('#title').fill('Первый эфир');
  await author.locator('button[name=announce]').click();
  await author.waitForURL(/\/admin\/events\/[\w-]+\/live$/);

  await author.goto(author.url().replace(/live$/, 'edit'));
  await author.getByLabel('Очно и в эфире').check();
  await author.locator('#venue').fill('Тверская, 7');
  await author.getByLabel('Куда пускает').first().selectOption('stream');
  await author.getByLabel('Дней записи по этому билету').first().fill('21');
  await author.getByRole('button', { name: 'Сохранить', exact: true }).click();
  await author.getByRole('link', { name: 'Открыть страницу' }).click();
  await author.getByText('Эфир, запись на 21 день').waitFor({ state: 'attached' });

  await author.goto(site + params.entrance);
  await author.waitForFunction(() => /\d/.test(document.querySelector('#count').textContent));
  await author.locator('[name=code]').fill(params.code);
  await author.keyboard.press('Enter');
  await author.getByText('Билет только на эфир').waitFor();
  assert.equal(await author.locator('#verdict').getAttribute('data-verdict'), 'stream_only');
});
