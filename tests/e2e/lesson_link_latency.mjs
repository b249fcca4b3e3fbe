// lesson_link_latency.mjs SITE STEPIK FACTS: each student passes each lesson and follows its link. Prints the seconds from
// each click to the button "Watch", as JSON.
import { launch } from './browser.mjs';
import { signInByLink } from './sign_in.mjs';

const [site, stepik, facts] = process.argv.slice(2);
const { course, lessons, students } = JSON.parse(facts);
const seconds = [];
const browser = await launch({ isTimed: true });
try {
  const page = await browser.newPage({ locale: 'en-GB' });
  for (const lesson of lessons) {
    for (const { user, email } of students) {
      await page.context().clearCookies();
      await signInByLink(page, site, email);
      await page.goto('about:blank');
      await fetch(`${stepik}/control/pass`, { method: 'POST', body: JSON.stringify({ course, user, lesson }),
        headers: { 'Content-Type': 'application/json' } });
      const clicked = performance.now();
      await page.goto(`${site}/go/${course}/${lesson}`, { waitUntil: 'commit' });
      await page.waitForFunction(() => document.querySelector('#part-1 form.player'));
      seconds.push(Math.round(performance.now() - clicked) / 1000);
      await page.goto('about:blank');
    }
  }
} finally {
  await browser.close();
}
console.log(JSON.stringify(seconds));
