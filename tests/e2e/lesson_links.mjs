// lesson_links.mjs SITE STEPIK PICTURES FACTS: an author copies a lesson's link, and students follow it.
import assert from 'node:assert/strict';
import { assertAccessible } from './axe.mjs';
import { forgetCookies, onEachScreen, showsBriefly } from './browser.mjs';
import { signInByLink } from './sign_in.mjs';

const [site, stepik, images, facts] = process.argv.slice(2);
const { course, lesson, unsolved, withoutVideo, author, students, isFree } = JSON.parse(facts);

await onEachScreen(site, async (page, screen) => {
  const checkPage = async (name) => {
    if (isFree) return;
    await assertAccessible(page, name);
    await page.screenshot({ path: `${images}/lesson-link-${name}-${screen}.png` });
  };

  await signInByLink(page, site, author);
  await page.context().grantPermissions(['clipboard-read', 'clipboard-write']);
  await page.goto(`${site}/admin/courses/${course}`);
  if (screen === 'phone') await page.locator(`#lesson-${lesson} summary`).click();
  const copy = page.locator(`#lesson-${lesson} [data-copy-text]:visible`).first();
  await showsBriefly(copy, 'Copied', () => copy.click());
  const link = await page.evaluate(() => navigator.clipboard.readText());
  await checkPage('list');
  await forgetCookies(page);

  if (screen === 'desk') { // a new user signs in with Stepik
    await page.goto(link);
    await page.locator('a[href^="/login/stepik"]').click();
  } else { // a student who is signed in already connects Stepik
    await signInByLink(page, site, 'unlinked@example.org');
    await page.goto(link);
    await checkPage('join');
    if (!isFree) await page.getByRole('link', { name: 'Connect Stepik' }).click();
    await page.locator('form[action="/profile/identities/stepik/link"] button').click();
  }
  await page.locator('input[name=user]').fill(String(students[screen]));
  await page.getByRole('button', { name: 'Authorize' }).click();
  await page.locator('#part-2 form.player').waitFor();
  assert.equal(page.url(), `${site}/lessons/${lesson}?course=${course}`);
  await checkPage('open');

  await page.goto(`${site}/go/${course}/${unsolved}`);
  await page.locator('.closed').getByRole('link', { name: 'Solve on Stepik' }).waitFor();
  await page.getByText('Checking your progress').waitFor({ state: 'detached' });
  await page.goto(`${site}/go/${course}/${withoutVideo}`);
  await page.locator('.closed').getByRole('img', { name: 'no video yet' }).waitFor();
}, [], [stepik]);
