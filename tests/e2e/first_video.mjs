// first_video.mjs FACTS: on a new installation, the administrator follows the sign-in link and connects a course as
// docs/guide/en/getting-started.md says. Then a student who has passed a lesson signs in, and watches its video.
import { flags, launch, screens } from './browser.mjs';
import { passSecondFactor } from './second_factor.mjs';
import { followSignInLink } from './sign_in.mjs';

const { link, email, course, student, hosts } = JSON.parse(process.argv[2]);
const site = new URL(link).origin;

async function connectCourse(page) {
  await followSignInLink(page, link, email);
  await page.getByRole('link', { name: 'Not now' }).click(); // to adding a sign-in method
  await page.waitForURL((url) => url.pathname !== '/profile/sign-in-methods');
  await passSecondFactor(page, email);
  await page.getByRole('link', { name: 'Courses', exact: true }).click();
  await page.getByLabel('Stepik course ID').fill(String(course));
  await page.getByRole('button', { name: 'Continue' }).click();
  await page.getByLabel('Client ID').fill('sandbox-client');
  await page.getByLabel('Client secret').fill('sandbox-secret');
  await page.getByLabel('Project API key').fill('sandbox-key');
  await page.getByRole('button', { name: 'Verify and save' }).click();
  await page.getByRole('link', { name: 'Select videos' }).first().click();
  await page.getByRole('button', { name: 'Preview changes' }).first().click();
  await page.getByRole('button', { name: 'Save', exact: true }).first().click();
  await page.getByText('Videos saved.').waitFor();
}

async function watchVideo(page) {
  await page.goto(`${site}/login`);
  await page.getByRole('link', { name: 'Sign in with Stepik' }).click();
  await page.locator(`button[name=allow][value="${student}"]`).click();
  await page.locator('.card').getByRole('button', { name: /^Watch/ }).click();
  const player = page.frameLocator('iframe.player').locator('body[data-state=plays]');
  console.log(`the video plays: ${await player.getByText(/^(?!0:00 )\d+:\d\d /).textContent()}`);
}

flags.push(`--host-resolver-rules=${Object.entries(hosts).map(([name, address]) => `MAP ${name} ${address}`).join(',')}`);
const browser = await launch();
try {
  for (const visit of [connectCourse, watchVideo]) {
    // Caddy signs the certificate of a local name itself.
    const page = await browser.newPage({ ...screens.desk, locale: 'en-GB', ignoreHTTPSErrors: true });
    page.setDefaultTimeout(120_000);
    await visit(page).catch(async (error) => {
      console.error(page.url(), await page.locator('body').innerText());
      throw error;
    });
  }
} finally {
  await browser.close();
}
