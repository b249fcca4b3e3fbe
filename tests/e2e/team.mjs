// An author invites a curator, who accepts, helps and leaves. Part of tests/e2e/test_staff.py: node team.mjs SITE PICTURES
import assert from 'node:assert/strict';
import { assertAccessibleOn } from './axe.mjs';
import { forgetCookies, onEachScreen } from './browser.mjs';
import { signInByLink } from './sign_in.mjs';

const [site, images] = process.argv.slice(2);

await onEachScreen(site, async (page, screen) => {
  const clicks = { author: 0, curator: 0 };
  let person;
  const switchUser = async (name, email) => {
    person = name;
    await forgetCookies(page);
    await signInByLink(page, site, email);
  };
  const press = (role, name) => {
    clicks[person] += 1;
    return page.getByRole('main').getByRole(role, { name, exact: true }).click();
  };
  const checkPage = async (name) => {
    await assertAccessibleOn(screen, page, name);
    await page.screenshot({ path: `${images}/team-${screen}-${name}.png`, fullPage: true, scale: 'css' });
  };

  await switchUser('author', 'clara@example.org');
  await page.goto(`${site}/admin/courses`);
  clicks.author += 2; // Courses in the menu, and the course
  await page.locator('a.cover').first().click();
  await press('link', 'Team');
  await checkPage('empty');
  const team = page.url();
  await press('button', 'Create link'); // Students and Homework are selected
  await checkPage('link');
  await press('button', 'Copy link');
  const link = new URL(await page.locator('#team-link').inputValue(), site).pathname;
  assert.ok(decodeURIComponent(await page.getByRole('link', { name: 'Send by email' }).getAttribute('href')).endsWith(link));

  await switchUser('curator', `olga-${screen}@example.org`);
  await page.goto(site + link);
  await checkPage('invitation');
  await press('button', 'Accept invitation');
  await page.getByText('Invitation accepted.').waitFor();

  await switchUser('author', 'clara@example.org');
  await page.goto(team);
  clicks.author += 1; // the button of the notification
  await checkPage('applicant');
  await press('button', 'Yes, add to team');
  await page.getByText(`Olga ${screen}`).click();
  await checkPage('member');
  console.log(`${screen}: a curator joins in ${clicks.author} clicks of the author and ${clicks.curator} of the curator`);
  assert.deepEqual(clicks, { author: 7, curator: 1 });

  await switchUser('curator', `olga-${screen}@example.org`);
  await page.goto(`${site}/admin/students`);
  await page.getByRole('link', { name: `Anna ${screen}` }).click();
  await page.getByText('Unlock or lock multiple lessons').waitFor();
  assert.equal(await page.getByText('Restore access').count(), 0);
  await page.goto(team);
  await page.locator('summary', { hasText: 'Leave team' }).click();
  await checkPage('own-permissions');
  await press('button', 'Leave team');
  await page.getByText('You have left the team').first().waitFor();
  assert.equal((await page.goto(`${site}/admin/students`)).status(), 403);
}, [/403/]);
