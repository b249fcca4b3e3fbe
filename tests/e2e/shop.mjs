// shop.mjs SITE SANDBOX PICTURES SHOP STUDENTS: the browser's part of tests/e2e/shop.
import assert from 'node:assert/strict';
import { mkdir } from 'node:fs/promises';
import { assertAccessible } from './axe.mjs';
import { onEachScreen } from './browser.mjs';
import { signIn } from './sign_in.mjs';

const [site, sandbox, pictures, shop, who] = process.argv.slice(2);
const students = JSON.parse(who);
await mkdir(pictures, { recursive: true });

// As a worker of the shop's does it.
async function work(path, body) {
  const headers = { Authorization: `Bearer ${students.token}`, 'Content-Type': 'application/json' };
  const answer = await fetch(`${site}/v1/tasks/${path}`, { method: 'POST', headers, body: JSON.stringify(body) });
  assert.equal(answer.status, 200, path);
  return answer.json();
}

await onEachScreen(site, async (page, screen) => {
  const student = students[screen];
  const look = async (name) => {
    await assertAccessible(page, `${name}, ${screen}`);
    await page.screenshot({ path: `${pictures}/shop-${screen}-${name}.png`, fullPage: true, scale: 'css' });
  };
  const atYooKassa = () => page.waitForURL(`${sandbox}/yookassa/pay/*`);

  // a stranger looks around, and signs in
  await page.goto(`${site}/shop`);
  await look('shelf');
  await page.getByRole('link', { name: 'Python from the beginning' }).click();
  await page.getByRole('link', { name: /^Buy for/ }).waitFor();
  await page.getByText('Videos open one by one, as the lessons are passed on Stepik.').waitFor();
  await look('product');
  await signIn(page, site, shop, student);

  // from a locked lesson to where one pays
  await page.goto(`${site}/lessons/${student.lesson}?course=${student.course}`);
  await look('locked-lesson');
  let taps = 0;
  for (const [role, name] of [['link', /^Buy/], ['link', 'Python from the beginning'], ['button', /^Buy for/]]) {
    const next = page.getByRole('main').getByRole(role, { name }).first();
    if (role === 'link' && taps > 0 && await next.count() === 0) continue; // one product is not listed, but shown
    taps += 1;
    await next.click();
    await page.waitForLoadState();
  }
  await atYooKassa();
  assert.ok(taps <= 3, `${taps} taps from a locked lesson to YooKassa`);

  // refused, then paid
  await page.getByRole('button', { name: 'Don’t pay' }).waitFor();
  await look('yookassa');
  await page.getByRole('button', { name: 'Don’t pay' }).click();
  await page.getByRole('heading', { name: 'The payment did not go through' }).waitFor();
  await look('refused');
  await page.getByRole('button', { name: 'Pay $19' }).click(); // all ways are offered again, unfolded
  await page.waitForURL(`${sandbox}/stripe/pay/*`);
  if (screen === 'desk') await page.getByRole('button', { name: 'Pay $19' }).click();
  else {
    await page.getByRole('button', { name: 'Don’t pay' }).waitFor();
    await look('stripe');
    await page.getByRole('button', { name: 'Don’t pay' }).click();
    await page.getByRole('heading', { name: 'You have not paid' }).waitFor();
    await look('not-paid');
    await page.getByRole('button', { name: /^Pay .*1,500/ }).click();
    await atYooKassa();
    await page.getByRole('button', { name: /^Pay .*1,500/ }).click();
  }
  await page.getByRole('heading', { name: 'Paid: it is yours' }).waitFor();
  await look('paid');
  await page.getByRole('link', { name: 'To the videos' }).click();
  await page.waitForURL(`${site}/dashboard*`);
  await page.goto(`${site}/lessons/${student.lesson}?course=${student.course}`);
  await page.getByRole('button', { name: /^Watch/ }).waitFor();

  if (screen === 'phone') {
    await page.goto(`${site}${students.reviews}`);
    await page.getByRole('button', { name: /^Buy for/ }).click();
    await atYooKassa();
    await page.getByRole('button', { name: /^Pay .*700/ }).click();
    await page.getByRole('link', { name: 'To “Homework review”' }).click();
    await page.getByLabel('Link').fill('github.com/ann/loops');
    await look('review');
    await page.getByRole('button', { name: 'Send' }).click();
    await page.getByRole('heading', { name: 'Sent', exact: true }).waitFor();
    const { tasks: [task] } = await work('lease', {});
    await work(`${task.task_id}/complete`, { token: task.token, result: 'The loop is right.' });
    await page.getByRole('heading', { name: 'Done', exact: true }).waitFor(); // by itself
    await page.getByText('The loop is right.').waitFor();
    await look('review-done');
  }
  console.log(`${screen}: ${taps} taps from a locked lesson to YooKassa, refused, paid, open`);
}, [], [sandbox]);
