// Signs a person in with email and code and ends on the page at `path`. Staff cannot sign in with a code alone, so they
// get a sign-in link from the operator's API. A user who needs a second factor sets one up, and uses it next time.
import { passSecondFactor } from './second_factor.mjs';

const operator = 'integration-token-0123456789abcdef'; // tests/support/world.py

export async function signInByLink(page, site, email) {
  const created = await fetch(`${site}/v1/sign-in-links`, { method: 'POST', body: JSON.stringify({ user: email }),
    headers: { Authorization: `Bearer ${operator}`, 'Content-Type': 'application/json' } });
  await followSignInLink(page, site + (await created.json()).path, email);
}

export async function followSignInLink(page, link, email) {
  await page.goto(link);
  await page.getByRole('main').getByRole('button', { name: 'Sign in' }).click();
  await page.waitForURL((url) => url.pathname !== '/login/link');
  await passSecondFactor(page, email);
}

export async function signIn(page, site, path, { email, code }) {
  await page.goto(`${site}/login?next=${encodeURIComponent(path)}`);
  const folded = page.locator('details.sign-in-methods:not([open]) > summary'); // where Stepik or Telegram come first
  if (await folded.count() > 0) await folded.click();
  await page.locator('#email').fill(email);
  await page.getByLabel('Access code (9 digits)').fill(code);
  await page.getByRole('button', { name: 'Sign in' }).click();
  await page.waitForURL((url) => !(url.pathname === '/login' && url.search));
  if (await page.getByText(/^The code is correct/).count() > 0) await signInByLink(page, site, email);
  else if (new URL(page.url()).pathname === '/profile/sign-in-methods') await page.getByRole('link', { name: 'Not now' }).click();
  if (new URL(page.url()).pathname !== new URL(path, site).pathname) await page.goto(`${site}${path}`);
  await passSecondFactor(page, email);
  await page.waitForURL(`${site}${path}`);
}
