// rewards_paid_certificates.mjs SITE PICTURES SCENARIO: the browser's part of rewards/test_paid_certificates.py.
import assert from 'node:assert/strict';
import { inBrowser, reloadUntil } from './visit_helpers.mjs';

const [site, , scenarioJson] = process.argv.slice(2);
const params = JSON.parse(scenarioJson);
const link = (page, name) => page.getByRole('link', { name });
const button = (page, name) => page.getByRole('button', { name }).first();

async function control(path, body) {
  const answer = await fetch(`${params.sandbox}/control/${path}`,
    body && { method: 'POST', headers: { 'Content-Type': 'application/json' }, body: JSON.stringify(body) });
  assert.ok(answer.ok, path);
  return answer.json();
}

async function sell(author, checkPage) {
  await author.goto(`${site}/admin/rewards/templates/${params.design}`);
  await author.getByLabel('Сертификат платный').check();
  await button(author, 'Сохранить').click();
  await author.getByText('Сертификат платный, но купить его нельзя').waitFor();
  await checkPage(author, 'unpriced');
  await link(author, 'Назначить цену').click();
  await author.locator('#price-RUB').fill('900');
  await checkPage(author, 'form');
  await author.getByText('В других валютах').click();
  await author.locator('#price-XTR').fill('300');
  await author.locator('[name=sell]').click();
  await author.locator('.finish').waitFor();
  await author.goto(`${site}/admin/rewards/templates/${params.design}`);
  await author.getByText('Товар в продаже').waitFor();

  await author.goto(`${site}/admin/rewards/exams/${params.exam}`);
  await author.locator('details:has([data-sale]) summary').click();
  await checkPage(author, 'exam');
  await link(author, 'Назначить цену').click();
  await author.locator('#price-RUB').fill('200');
  await author.locator('[name=sell]').click();
  await author.locator('.finish').waitFor();
}

// From a product's page to "Paid". Returns the order's id.
async function payByCard(page) {
  await button(page, /^Купить за/).click();
  await page.waitForURL(`${params.sandbox}/yookassa/pay/*`);
  await page.goto((await control(`payments/${page.url().split('/').pop()}/pay`, {})).return_url);
  await page.locator('h1.finish').waitFor();
  return /purchases\/([0-9a-f-]{36})/.exec(page.url())[1];
}

async function takeExam(page, answer) {
  await page.locator('form[action$="/start"] button').click();
  await page.locator('main input[name=text]').fill(answer);
  await page.locator('.if-saved').waitFor();
  await page.locator('form[action$="/submit"] button').last().click();
  await page.locator('.verdict').waitFor();
}

async function refund(author, order, warning, checkPage) {
  await author.goto(`${site}/admin/sales/orders/${order}`);
  await author.locator('details:has([name=revokes_access]) summary').click();
  await author.getByText(warning).waitFor();
  await author.locator('#reason').fill('передумала');
  await checkPage?.(author, 'refund');
  await author.locator('button.danger').first().click();
  await author.waitForLoadState();
}

const mayAskForRefund = async (page, order) => {
  await page.goto(`${site}/purchases/${order}`);
  return await page.locator('form[action$="/refund-request"]').count() > 0;
};

async function buyAttempts(student, author, checkPage) {
  const buy = async () => {
    await link(student, /^Купить/).click();
    return payByCard(student);
  };
  await student.goto(`${site}/exams/${params.exam}`);
  await takeExam(student, 'три');
  const first = await buy();
  await checkPage(student, 'try-paid');
  assert.ok(await mayAskForRefund(student, first));
  await link(student, 'Ещё одна попытка').click();
  await takeExam(student, 'пять');
  const second = await buy();
  assert.ok(!await mayAskForRefund(student, first));
  await refund(author, second, 'попытка пропадёт');
  await student.goto(`${site}/exams/${params.exam}`);
  await buy();
  await link(student, 'Ещё одна попытка').click();
  await takeExam(student, 'четыре');
}

async function buyCertificate(student, author, checkPage) {
  await student.goto(`${site}/certificates`);
  await link(student, 'Купить сертификат').click();
  await reloadUntil(student, student.getByText('Вы прошли всё, что нужно'));
  await checkPage(student, 'product');
  const order = await payByCard(student);
  await student.locator('details:has([name=reason]) summary').click();
  await student.getByText('сертификат будет отозван').waitFor();
  await checkPage(student, 'paid');
  await link(student, 'Сертификат: Python').click();
  await reloadUntil(student, button(student, 'Скачать PDF'));
  assert.doesNotMatch(await student.evaluate(async () => (await fetch('/library')).text()), /href="\/homework/);
  await refund(author, order, 'сертификат будет отозван', checkPage);
  await reloadUntil(student, student.locator('.verdict.bad'));
  await checkPage(student, 'withdrawn');
}

async function buyWithStars(app, student, checkPage) {
  await app.locator('.bar a[href="/library"]').click();
  await app.locator('main a[href="/certificates"]').last().click();
  await app.locator('main a[href^="/shop/"]').click();
  await button(app, /300/).waitFor();
  await checkPage(app, 'stars');
  await button(app, /300/).click();
  const { slug } = await (await app.waitForFunction(() => window.told.web_app_open_invoice)).jsonValue();
  await control('telegram/pay', { user: params.telegram, invoice: slug });
  await reloadUntil(student, button(student, 'Скачать PDF'));
  await app.evaluate((paid) => window.Telegram.WebView.receiveEvent('invoice_closed', paid), { slug, status: 'paid' });
  await link(app, 'Сертификат: Python').click();
  await button(app, 'Скачать PDF').waitFor();
}

await inBrowser('sold', async ({ signedIn, inMiniApp, checkPage }) => {
  const [author, student] = [await signedIn('desk', params.author), await signedIn('phone', params.student)];
  await sell(author, checkPage);
  await buyAttempts(student, author, checkPage);
  await buyCertificate(student, author, checkPage);
  await buyWithStars(await inMiniApp(params.bot, params.telegram), student, checkPage);
});
