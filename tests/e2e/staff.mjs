// The browser's part of tests/e2e/test_staff.py: node staff.mjs SITE PICTURES LESSON QUEUE
import assert from 'node:assert/strict';
import { assertAccessibleOn } from './axe.mjs';
import { onEachScreen, unfold } from './browser.mjs';
import { signIn } from './sign_in.mjs';

const [site, images, lesson, queue] = process.argv.slice(2);

await onEachScreen(site, async (page, screen) => {
  const checkPage = async (name) => {
    await assertAccessibleOn(screen, page, name);
    await page.screenshot({ path: `${images}/staff-${screen}-${name}.png`, fullPage: true, scale: 'css' });
  };

  await signIn(page, site, '/admin/students', { email: 'emil@example.org', code: '555555555' });

  await page.getByRole('link', { name: `Anna ${screen}` }).waitFor();
  await checkPage('students');

  await page.waitForLoadState();
  await page.keyboard.press('/');
  await page.keyboard.type(`${screen} анна`);
  await page.keyboard.press('Enter');
  await page.getByRole('heading', { name: 'Contacts 1' }).waitFor();
  await checkPage('search');

  // a lesson is opened manually, with a reason
  await page.getByRole('link', { name: `Anna ${screen}` }).click();
  await checkPage('student-before');
  await page.locator(`.squares [href*="lesson=${lesson}#"]`).click();
  await page.getByLabel('Internal note').first().fill('solved it on paper');
  await page.getByRole('button', { name: 'Unlock lesson' }).click();
  await page.getByText('Done.').waitFor();
  await page.getByText('Timeline', { exact: true }).click();
  await page.locator('#timeline').getByText('Access granted manually').waitFor();
  // the page follows, and what somebody types meanwhile stays
  await page.getByText('Unlock or lock multiple lessons').click();
  const typed = page.locator('[id^=several-form] [name=reason]');
  await typed.fill('half a reason');
  await page.locator(`.squares .open[href*="lesson=${lesson}#"]`).waitFor();
  await page.getByRole('button', { name: 'Lock lesson' }).waitFor();
  assert.equal(await typed.inputValue(), 'half a reason');
  await checkPage('student');
  await page.getByRole('button', { name: 'View as this student' }).click();
  await page.getByText('You are viewing the site as this student:').waitFor();
  await page.locator(`[data-lesson$="-${lesson}"][data-state=open]`).waitFor({ state: 'attached' });
  await checkPage('as-student');
  const seen = page.locator(`[data-lesson$="-${lesson}"]`);
  await unfold(seen);
  await seen.locator('.title').click();
  await page.getByText('The student watches the video here.').waitFor();
  await checkPage('lesson-as-student');
  await page.getByRole('button', { name: 'Home', exact: true }).click();
  await page.getByRole('heading', { name: 'Home', exact: true }).waitFor();

  // one of two messages that were dead-lettered, each for its reason
  await page.goto(`${site}/admin/problems`);
  assert.equal(await page.getByText('No action is needed').count(), 0);
  await page.locator('#dead-letters').getByText('Details').click();
  await page.getByRole('link', { name: queue }).click();
  for (let attempt = 0; (await page.getByRole('article').count()) < 2; ++attempt) {
    assert.ok(attempt < 300, 'the messages were not dead-lettered');
    await page.waitForTimeout(100);
    await page.reload();
  }
  const cause = page.getByRole('article', { name: 'the body is not a JSON object' });
  await cause.getByText('Message details').click();
  await cause.getByText('not json').waitFor();
  await checkPage('dead-letters');
  await cause.getByRole('link', { name: 'Show only this group' }).click();
  await page.getByText('1 message will be retried.').waitFor();
  await page.getByLabel('Reason').fill('try it once more');
  await checkPage('what-would-happen');
  await page.getByRole('button', { name: 'Return to queue' }).click();
  await page.getByRole('link', { name: 'View failed messages' }).waitFor(); // the page refreshes automatically
  await checkPage('sent-back');
}, [/400 \(Bad Request\)/, /422/]); // 422: staff cannot sign in with an access code alone
