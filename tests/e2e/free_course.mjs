// free_course.mjs SITE PICTURES SCENARIO: the browser's part of tests/e2e/test_free_course.py.
import assert from 'node:assert/strict';
import { mkdir } from 'node:fs/promises';
import { assertAccessibleOn } from './axe.mjs';
import { forgetCookies, onEachScreen } from './browser.mjs';
import { signIn, signInByLink } from './sign_in.mjs';

const [site, images, scenarioJson] = process.argv.slice(2);
const { course, lessons, people, sandbox } = JSON.parse(scenarioJson);
await mkdir(images, { recursive: true });

async function control(path, body) {
  const response = await fetch(`${sandbox}/control/${path}`, { method: 'POST', headers: { 'Content-Type': 'application/json' }, body: JSON.stringify(body) });
  assert.ok(response.ok, await response.text());
}

await onEachScreen(site, async (page, screen) => {
  const user = people[screen].stepik;
  const connectButton = page.getByRole('link', { name: 'Connect Stepik' }).first();
  const waitUntilOpen = (lesson) => page.locator(`[data-lesson="${course}-${lesson}"][data-state=open]`).waitFor({ state: 'attached' });
  const inspect = async (name) => {
    await assertAccessibleOn(screen, page, name);
    assert.ok(await page.evaluate(() => document.scrollingElement.scrollWidth <= window.innerWidth), `${name} is too wide`);
    await page.screenshot({ path: `${images}/free-course-${screen}-${name}.png`, scale: 'css' });
  };
  const consent = async () => {
    await page.getByText('Continue on Stepik').click();
    await page.locator(`button[name=allow][value="${user}"]`).click();
  };

  await control('pass', { course, user, lesson: lessons[0] });
  await signIn(page, site, '/dashboard', people[screen]);
  await connectButton.click();
  await page.getByText('only with your permission').waitFor();
  await inspect('connect');
  await consent();
  await waitUntilOpen(lessons[0]);

  await control('revoke-tokens', { user });
  await control('pass', { course, user, lesson: lessons[1] });
  // The page would show the button only at its next periodic update.
  for (const deadline = Date.now() + 120_000; (await connectButton.count()) === 0; await page.reload()) {
    assert.ok(Date.now() < deadline, 'the student was never asked to connect again');
  }
  await waitUntilOpen(lessons[0]);
  await inspect('reconnect');
  await connectButton.click();
  await consent();
  await waitUntilOpen(lessons[1]);

  await forgetCookies(page);
  await signInByLink(page, site, people.author.email);
  await page.goto(`${site}/admin/courses/${course}`);
  await page.getByText('Only students who have connected Stepik are shown.').waitFor();
  await inspect('author');
}, [], [sandbox]);
