// rewards_exam.mjs SITE PICTURES SCENARIO: the browser's part of rewards/test_exam.py. One student uses three attempts,
// in Russian.
import assert from 'node:assert/strict';
import { assertAccessible } from './axe.mjs';
import { launch, screens } from './browser.mjs';
import { initData } from './telegram_init_data.mjs';
import { signInByLink } from './sign_in.mjs';

const [site, images, scenarioJson] = process.argv.slice(2);
const { exam, email, bot, telegram } = JSON.parse(scenarioJson);
const address = `${site}/exams/${exam}`;
const browser = await launch();
const errors = [];

async function newPage(context) {
  const page = await context.newPage();
  page.setDefaultTimeout(120_000);
  page.on('pageerror', (error) => errors.push(error.message));
  page.on('console', (m) => m.type() === 'error' && !m.text().includes('net::ERR_') && errors.push(m.text()));
  return page;
}

const question = (page, text) => page.locator('form.exam-question', { hasText: text });
const press = (where, name) => where.getByRole('button', { name }).click();
const isSaved = (form) => form.getByText('Ответ сохранён').waitFor();
const takeScreenshot = (page, name) => page.screenshot({ path: `${images}/exam-${name}.png`, fullPage: true });

async function checkPage(page, name) {
  assert.ok(await page.evaluate(() => document.scrollingElement.scrollWidth <= window.innerWidth), `${name} is wider than the screen`);
  await assertAccessible(page, name);
  await takeScreenshot(page, name);
}

async function withoutJavaScript(storageState) {
  const page = await newPage(await browser.newContext({ ...screens.desk, storageState, javaScriptEnabled: false }));
  await page.goto(address);
  await press(page, 'Начать экзамен');
  const several = question(page, 'изменяемые');
  for (const name of ['list', 'dict']) await several.getByLabel(name).check();
  await press(several, 'Сохранить ответ');
  await isSaved(several);
  const number = question(page, '7 / 2');
  for (const [typed, message] of [['три', 'это не число'], ['3,5', 'Ответ сохранён']]) {
    await number.getByRole('textbox').fill(typed);
    await press(number, 'Сохранить ответ');
    await number.getByText(message).waitFor();
  }
  await takeScreenshot(page, 'without-script');
  await press(page, 'Завершить экзамен'); // the browser requires the checkbox first
  await page.getByLabel('хотя есть вопросы без ответа').check();
  await press(page, 'Завершить экзамен');
  await page.getByText('Верных ответов: 2 из 4').waitFor();
  await takeScreenshot(page, 'failed');
  await page.getByRole('region', { name: 'Что повторить' }).getByRole('link').click();
  await page.getByRole('heading', { level: 1, name: 'Цикл for' }).waitFor();
}

async function inMiniApp() {
  const page = await newPage(await browser.newContext(screens.phone));
  await page.goto(`${site}/app/exams/${exam}#${new URLSearchParams({ tgWebAppData: initData(bot, telegram), tgWebAppVersion: '8.0' })}`);
  await press(page, 'Пересдать экзамен');
  await page.getByLabel('01', { exact: true }).check();
  await isSaved(question(page, 'напечатает'));
  await takeScreenshot(page, 'in-app');
  await page.evaluate(() => { // the page's next question about the time is due at once
    const { now } = Date;
    Date.now = () => now() + 15_000;
  });
  await page.getByText('Время вышло').waitFor();
}

async function withScript(context) {
  let page = await newPage(context);
  await page.setViewportSize({ width: 320, height: 700 });
  await page.goto(address);
  await checkPage(page, 'before');
  await press(page, 'Пересдать экзамен');
  await page.getByRole('timer').getByText(/^(29:\d\d|30:00)$/).waitFor();

  // The request of the first tap arrives after that of the second.
  const late = page.waitForRequest('**/answers');
  await page.route('**/answers', (route) => route.abort(), { times: 1 });
  await page.getByLabel('12', { exact: true }).check();
  const lateBody = (await late).postData();
  await page.getByLabel('01', { exact: true }).check();
  await isSaved(question(page, 'напечатает'));
  assert.ok(await page.evaluate(async ([url, body]) => (await fetch(url, { method: 'POST', body: new URLSearchParams(body) })).ok,
    [(await late).url(), lateBody]));

  // The network fails, and the page dies before it is back.
  await context.setOffline(true);
  await question(page, 'дерево').getByRole('textbox').pressSequentially('Елка ');
  for (const name of ['list', 'dict']) await page.getByLabel(name).check();
  await page.getByText('Нет связи').waitFor();
  await question(page, 'дерево').getByText('Пока не сохранено').waitFor();
  await checkPage(page, 'offline');
  await page.close();
  await context.setOffline(false);
  page = await newPage(context);
  await page.goto(address);
  await isSaved(question(page, 'дерево'));
  await isSaved(question(page, 'изменяемые'));
  assert.ok(await page.getByLabel('01', { exact: true }).isChecked());
  await page.emulateMedia({ colorScheme: 'light' });
  await checkPage(page, 'attempt');

  // A number with two readings stops the submission.
  await question(page, '7 / 2').getByRole('textbox').fill('3,500');
  await press(page, 'Завершить экзамен');
  await question(page, '7 / 2').locator('input:focus').waitFor();
  await page.getByText('это 3500 или 3.5?').waitFor();
  await takeScreenshot(page, 'unclear');

  // Submitting waits for the answer that is not saved yet.
  await context.setOffline(true);
  await question(page, '7 / 2').getByRole('textbox').fill('3.5');
  await press(page, 'Завершить экзамен');
  await page.getByText('Нет связи').waitFor();
  await context.setOffline(false);
  await page.getByRole('heading', { name: 'Экзамен сдан!' }).waitFor();
  await checkPage(page, 'passed');
  assert.deepEqual(await page.evaluate(() => Object.keys(localStorage).filter((key) => key.startsWith('/attempts/'))), []);
}

try {
  const context = await browser.newContext({ ...screens.phone, locale: 'en-GB', colorScheme: 'dark' });
  const page = await newPage(context);
  await signInByLink(page, site, email);
  await page.close();
  await withoutJavaScript(await context.storageState());
  await inMiniApp();
  await withScript(context);
  assert.deepEqual(errors, []);
} finally {
  await browser.close();
}
