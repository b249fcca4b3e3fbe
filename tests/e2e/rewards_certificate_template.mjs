// rewards_certificate_template.mjs SITE PICTURES SCENARIO: the browser's part of rewards/test_certificate_design.py.
import assert from 'node:assert/strict';
import { mkdir, readFile } from 'node:fs/promises';
import { execFileSync } from 'node:child_process';
import { assertAccessible } from './axe.mjs';
import { launch, screens } from './browser.mjs';

const [site, images, scenarioJson] = process.argv.slice(2);
const { link, course, graduate } = JSON.parse(scenarioJson);
await mkdir(images, { recursive: true });

// every_page looks at these pages, too, but in English and with short names.
async function checkPage(page, name) {
  await assertAccessible(page, name);
  await page.screenshot({ path: `${images}/author-${name}-desk.png`, fullPage: true });
  await page.setViewportSize({ width: 320, height: 700 });
  assert.equal(await page.evaluate(() => document.scrollingElement.scrollWidth), 320, `${name} is wider than a phone`);
  await page.screenshot({ path: `${images}/author-${name}-phone.png`, fullPage: true });
  await page.setViewportSize(screens.desk.viewport);
}

// An image of a stroke of ink.
async function drawSignature(page) {
  const address = await page.evaluate(() => {
    const canvas = Object.assign(document.createElement('canvas'), { width: 900, height: 260 });
    const pen = Object.assign(canvas.getContext('2d'), { strokeStyle: '#1b2f7a', lineWidth: 7, lineCap: 'round' });
    pen.stroke(new Path2D('M40 220C150-60 260 40 120 170S330 260 340 110s20 130 90 60 40 60 110 0 30 60 110 0 60 30 210-40'));
    return canvas.toDataURL();
  });
  return { name: 'signature.png', mimeType: 'image/png', buffer: Buffer.from(address.split(',')[1], 'base64') };
}

const browser = await launch();
try {
  const context = await browser.newContext({ ...screens.desk, locale: 'ru-RU' });
  const page = await context.newPage();
  page.setDefaultTimeout(120_000);
  const errors = [];
  page.on('pageerror', (e) => errors.push(e.message));
  await page.goto(site + link);
  await page.locator('main form button').click();
  await page.goto(`${site}/admin/rewards`);
  await checkPage(page, 'start');
  await page.getByRole('link', { name: /^(Создать|Новый) сертификат$/ }).click();
  const paper = page.locator('.paper');
  await paper.getByText('Анна-Мария Константинопольская-Преображенская').waitFor();
  await page.getByLabel('Название').fill('Python с нуля');
  await paper.getByText('Python с нуля').waitFor();
  await page.getByText('Язык и формулировки').click();
  await page.getByLabel('Язык', { exact: true }).selectOption('en');
  await paper.getByText('has successfully completed').waitFor();
  await page.getByLabel('Язык', { exact: true }).selectOption('ru');
  await paper.getByText('за окончание курса').waitFor();
  await checkPage(page, 'design');

  const plain = await (await browser.newContext({ javaScriptEnabled: false, storageState: await context.storageState() })).newPage();
  plain.setDefaultTimeout(120_000);
  await plain.goto(`${site}/admin/rewards/new-template`);
  await plain.getByLabel('Название').fill('Без скриптов');
  await plain.locator('[value=preview]').click();
  await plain.locator('.paper').getByText('Без скриптов').waitFor();

  await page.getByLabel('Название').press('Enter');
  await page.getByText('Сохранён, но выключен').waitFor();
  await page.getByText('Изменения сохранены').waitFor();
  await page.getByText('Изображение подписи').click();
  // The browser shrinks a large file before it is sent.
  const signature = await drawSignature(page);
  await page.locator('#picture').setInputFiles({ ...signature, buffer: Buffer.concat([signature.buffer], 4_000_000) });
  await page.waitForFunction(() => document.querySelector('#picture').files[0].size < 100_000);
  await page.getByRole('button', { name: 'Загрузить подпись' }).click();
  await page.waitForFunction(() => document.querySelector('.paper-signature')?.naturalWidth > 0);
  const [download] = await Promise.all([page.waitForEvent('download'), page.getByRole('link', { name: 'Образец в PDF' }).click()]);
  await download.saveAs(`${images}/author-sample.pdf`);
  const printed = execFileSync('pdftotext', ['-', '-'], { input: await readFile(`${images}/author-sample.pdf`) }).toString();
  assert.match(printed, /Python с нуля/);
  assert.match(printed, /Образец, недействителен/);

  assert.equal(await page.getByText('Изменения сохранены').isVisible(), false);
  const announced = (await page.getByText(/^После включения сразу/).textContent()).match(/\d+/)[0];
  await page.getByLabel('Уведомить и тех').check();
  await page.getByRole('button', { name: 'Включить' }).click();
  await page.getByText('Включён: выпускники').waitFor();
  const form = page.url();
  const issued = page.getByRole('listitem').filter({ hasText: 'Python с нуля' }).getByText(`выдано: ${announced}`);
  for (const ends = Date.now() + 120_000; !await issued.isVisible(); await page.goto(`${site}/admin/rewards`)) {
    assert.ok(Date.now() < ends, `${announced} certificates were announced, and not issued`);
  }
  await checkPage(page, 'list');

  await page.goto(`${site}/admin/courses/${course}`);
  await page.getByRole('link', { name: 'Сертификат', exact: true }).click();
  await paper.waitFor();
  await page.goto(`${site}/admin`);
  await page.getByText(/Сегодня выдан/).waitFor();
  await page.goto(`${site}/admin/students/${graduate}`);
  await page.locator('#activity-certificate').getByRole('link').click();
  await page.locator('summary', { hasText: 'Отозвать сертификат' }).click();
  await page.locator('#reason').fill('Решения списаны');
  await checkPage(page, 'holder');
  await page.getByRole('button', { name: 'Отозвать сертификат' }).click();
  await page.getByRole('button', { name: 'Восстановить сертификат' }).click();
  await page.getByText('Сертификат выдан').waitFor();
  await page.goto(form);
  await checkPage(page, 'design-on');
  assert.deepEqual(errors, []);
  console.log(`author: ${announced} certificates were announced, and as many issued`);
} finally {
  await browser.close();
}
