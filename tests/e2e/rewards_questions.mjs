// rewards_questions.mjs SITE PICTURES SCENARIO: the browser's part of rewards/test_exam_questions.py. The author reads Russian.
import assert from 'node:assert/strict';
import { assertAccessibleOn } from './axe.mjs';
import { launch, screens } from './browser.mjs';

const [site, images, scenarioJson] = process.argv.slice(2);
const params = JSON.parse(scenarioJson);
const exams = `${site}/admin/rewards/exams`;
const browser = await launch();
const page = await (await browser.newContext({ ...screens.desk, locale: 'ru-RU', javaScriptEnabled: params.step !== 'fill' })).newPage();
page.setDefaultTimeout(120_000);
const press = (name) => page.getByRole('button', { name, exact: true }).click();
const follow = (name) => page.getByRole('link', { name, exact: true }).click();
const waitToSee = (text) => page.getByText(text).first().waitFor();
const pasted = `1. Какой тип у 1 / 2?
а) int
б) float
Ответ: Б

2. Как остановить цикл?
а) break
б) stop

3. Как объявить функцию?
+ def
- func`;

async function checkPage(name) {
  if (params.step !== 'fill') await assertAccessibleOn('desk', page, name); // axe is a script
  await page.screenshot({ path: `${images}/questions-${name}-desk.png`, fullPage: true, scale: 'css' });
  await page.setViewportSize({ width: 320, height: 700 });
  assert.ok(await page.evaluate(() => document.scrollingElement.scrollWidth <= 320), `${name} is wider than 320 px`);
  await page.screenshot({ path: `${images}/questions-${name}-phone.png`, fullPage: true, scale: 'css' });
  await page.setViewportSize(screens.desk.viewport);
}

async function fill() {
  await page.goto(`${exams}/${params.exam}/stepik`);
  await waitToSee('по-прежнему можно вставить текстом');
  await page.goto(exams);
  await page.getByText('Новый экзамен').click();
  await press('Создать экзамен');
  await checkPage('empty');
  const address = page.url();
  await press('Взять со Stepik');
  await page.getByRole('checkbox').nth(0).check({ timeout: 60_000 });
  await page.locator('main summary').nth(1).click();
  await page.getByRole('checkbox').nth(1).check();
  await press('Взять отмеченные');
  await waitToSee('Добавлено 2 вопроса');

  await follow('Вставить текст или таблицу');
  const field = page.getByLabel('Вопросы с верными ответами');
  await field.fill(pasted);
  await press('Показать вопросы');
  await waitToSee('Строка 6: Не отмечен верный вариант');
  await press('Добавить 2 вопроса');
  await waitToSee('Строка 1: Не отмечен верный вариант');
  await field.fill(`${(await field.inputValue()).replace('break', 'break ✓')}${pasted.split('\n\n')[0]}`);
  await press('Проверить ещё раз');
  await waitToSee('1 вопрос уже есть');
  await press('Добавить 1 вопрос');

  await follow('Вставить текст или таблицу');
  const buffer = Buffer.from('\ufeffВопрос;A;B;Ответ\r\nЧто неизменяемо?;кортеж;список;A\r\n', 'utf16le');
  await page.getByLabel('Или файл').setInputFiles({ name: 'questions.csv', mimeType: 'text/csv', buffer });
  await press('Показать вопросы');
  await press('Добавить 1 вопрос');

  await follow('Написать вопрос');
  await page.getByLabel('Текст вопроса').fill('Что вернёт len("abc")?');
  await page.getByRole('textbox', { name: 'Вариант 1' }).fill('2');
  await page.getByRole('textbox', { name: 'Вариант 2' }).fill('3');
  await press('Сохранить');
  await waitToSee('Не отмечен верный вариант');
  await page.getByRole('checkbox', { name: 'Вариант 2' }).check();
  await page.getByLabel('Порядок вариантов').selectOption('cyrillic');
  await press('Сохранить');
  await waitToSee('Б) 3');
  await waitToSee('Вопросов в попытке: 7 из 7');
  console.log(address.split('/').pop());
}

async function reviewQuestions() {
  await page.goto(exams);
  await checkPage('list');
  await page.goto(`${exams}/${params.exam}/stepik`);
  await checkPage('stepik');
  await page.goto(`${exams}/${params.exam}/paste`);
  await page.getByLabel('Вопросы с верными ответами').fill(pasted.replace('функцию', 'метод'));
  await press('Показать вопросы');
  await checkPage('paste');
  await page.goto(`${exams}/${params.exam}`);
  assert.match(await page.locator('.rows > li').first().innerText(), /дают чаще верного[^]*Верно ответили: 0 из 10/);
  await page.getByText('Настройки: время').click();
  await checkPage('exam');
  await page.getByLabel('Вопросов в попытке').fill('5');
  await press('Сохранить');
  await waitToSee('Вопросов в попытке: 5 из 7');
  await page.getByRole('link', { name: 'Изменить' }).first().click();
  await checkPage('question');
  await page.getByText('Удалить вопрос').first().click();
  await press('Удалить вопрос');
  await follow('Кто сдавал экзамен');
  await page.getByRole('button', { name: 'Дать ещё попытку' }).first().click();
  await waitToSee('осталось: 3');
  await checkPage('participants');
}

try {
  await page.goto(site + params.link);
  await page.locator('main button').first().click();
  await page.waitForURL((url) => !url.pathname.startsWith('/login'));
  await { fill, judge: reviewQuestions }[params.step]();
} finally {
  await browser.close();
}
