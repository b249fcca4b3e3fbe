// The browser's part of shows/test_attendees.py. Prints the ids of the duplicate and of the new webinar.
import assert from 'node:assert/strict';
import { openScanner } from './scanner_phones.mjs';
import { inBrowser, reloadUntil } from './visit_helpers.mjs';

const [site, , scenarioJson] = process.argv.slice(2);
const params = JSON.parse(scenarioJson);
const press = (page, name) => page.getByRole('button', { name }).click();
const follow = (page, name) => page.locator('main').getByRole('link', { name }).click();

// The name and the consent are given before signing in, and the order follows without another tap.
async function register({ signedIn, checkPage }) {
  const page = await signedIn('phone', params.newcomer[0]);
  await page.goto('about:blank');
  await page.context().clearCookies();
  await page.goto(site + params.show);
  await page.getByLabel('Ваше имя').fill('Мария Соколова');
  assert.equal(await page.locator('[name=wants_offers]').isChecked(), false);
  await page.locator('[name=wants_offers]').check();
  await checkPage(page, 'register');
  await follow(page, 'Занять место');
  await page.waitForURL(/\/login\?/);
  const next = new URL(page.url()).searchParams.get('next');
  await page.goto(site + params.newcomer[1]);
  await page.locator('main button').first().click();
  await page.waitForURL((url) => url.pathname !== '/login/link');
  await page.goto(site + next, { waitUntil: 'commit' });
  await page.waitForURL(/\/purchases\//);
}

async function checkInByName(author, checkPage) {
  const entrance = await openScanner(author.context().browser(), site, params.entrance);
  entrance.network.cuts = /./;
  await entrance.locator('#code').fill('sokolova m');
  await checkPage(entrance, 'scanner');
  await press(entrance, 'Отметить');
  assert.match((await entrance.nthVerdict(0)).text, /Проходите Мария Соколова/);
  await entrance.keyboard.press('Escape');
  await entrance.locator('#code').fill('Соколова');
  await entrance.locator('#matches [data-for=duplicate]').waitFor();
  await entrance.reconnect();
  await reloadUntil(author, author.getByRole('button', { name: 'Снять отметку Мария Соколова' }));
  await press(entrance, 'Снять отметку');
  await entrance.getByText('Прошли 0 из 2').waitFor();
  await reloadUntil(author, author.getByRole('button', { name: 'Отметить Мария Соколова' }));

  // The phone learns that staff have undone its check-in.
  await entrance.locator('#code').fill('Орлов');
  await press(entrance, 'Отметить');
  await reloadUntil(author, author.getByRole('button', { name: 'Снять отметку Олег Орлов' }));
  await press(author, 'Снять отметку Олег Орлов');
  await press(author, 'Отметить Мария Соколова');
  await author.getByRole('button', { name: 'Снять отметку Мария Соколова' }).waitFor();
  await entrance.reopen();
  await entrance.waitForFunction(() => {
    document.getElementById('code').value = 'Orlov';
    document.getElementById('code').dispatchEvent(new Event('input'));
    return document.querySelector('#matches button');
  });
  assert.deepEqual(entrance.errors, []);
}

async function publish(author) {
  await press(author, 'Объявить');
  await author.waitForURL(/\/admin\/events\/[\w-]+$/);
  console.log(author.url().split('/').pop());
}

await inBrowser('attendees', async (visits) => {
  const { signedIn, checkPage } = visits;
  await register(visits);
  const author = await signedIn('phone', params.seller);
  await author.goto(`${site}/admin${params.show}/people`);
  await reloadUntil(author, author.getByRole('link', { name: 'Мария Соколова' }));
  await checkInByName(author, checkPage);
  await checkPage(author, 'list');
  await follow(author, 'Добавить гостя');
  await author.getByLabel('Имя гостя').waitFor();
  await checkPage(author, 'guest');

  await author.route('**/posters/*', (route) => route.fulfill({ status: 204 })); // the test's poster is no image
  await author.goto(`${site}/admin${params.original}`);
  await follow(author, 'Дублировать');
  assert.equal(await author.getByLabel('Начало').inputValue(), `${params.year}-03-31T19:00`);
  await checkPage(author, 'duplicate');
  await publish(author);

  await author.goto(`${site}/admin/new-event`);
  await author.locator('#title').fill('Вебинар');
  await author.getByLabel('Начало').fill(`${params.year}-06-05T19:00`);
  await author.locator('[name=where][value=stream]').check();
  await publish(author);
  assert.deepEqual(await author.locator('.tabs a').allTextContents(), ['Обзор', 'Участники', 'Студия', 'Запись', 'Статистика', 'Изменить']);
  await checkPage(author, 'overview');
});
