// rewards_leaderboard.mjs SITE PICTURES SCENARIO: the browser's part of rewards/test_leaderboard.py.
import assert from 'node:assert/strict';
import { inBrowser, reloadUntil } from './visit_helpers.mjs';

const [site, , scenarioJson] = process.argv.slice(2);
const params = JSON.parse(scenarioJson);

await inBrowser('leaderboards', async ({ signedIn, inMiniApp, checkPage }) => {
  const student = await signedIn('desk', params.student);
  await student.goto(`${site}/library`);
  const entry = student.locator('main a[href="/leaderboard"]');
  assert.equal(await entry.count(), 0);

  const author = await signedIn('phone', params.author);
  await author.goto(`${site}/admin/rewards/leaderboards`);
  await author.getByRole('button', { name: 'Включить' }).click();
  await reloadUntil(author, author.getByText(/в этом месяце участву/));
  await checkPage(author, 'switch');

  await reloadUntil(student, entry);
  await student.goto(`${site}/leaderboard`);
  await student.getByRole('row', { name: 'это вы' }).waitFor();
  assert.ok(await student.getByRole('row').count() > 2);
  assert.doesNotMatch(await student.content(), /Отличников/);
  await checkPage(student, 'own');

  const app = await inMiniApp(params.bot, params.telegram);
  await app.locator('.bar a[href="/library"]').click();
  await app.locator('main a[href="/leaderboard"]').last().click();
  await app.getByRole('row', { name: 'это вы' }).waitFor();
  await checkPage(app, 'app');
  await app.getByRole('button', { name: 'Выйти из рейтинга' }).click();
  await app.getByRole('button', { name: 'Вернуться в рейтинг' }).waitFor();
  assert.equal(await app.getByRole('row').count(), 0);
});
