// The pictures of a live stream in docs/pictures, for live/test_player.py.
import { inBrowser } from './rewards_visits.mjs';
import { asked, asViewer, backstage, moves } from './watching.mjs';

const [site] = process.argv.slice(2);

await inBrowser('live-player', async ({ signedIn }) => {
  await backstage('start_encoder');
  for (const [nth, screen] of ['phone', 'desk'].entries()) {
    const page = asViewer(await signedIn(screen, asked.links[nth]));
    await page.goto(site + asked.path);
    await moves(page);
    if (screen === 'phone') await page.getByRole('button', { name: 'Включить звук' }).click(); // else the button covers the slide
    await page.evaluate(() => document.activeElement.blur());
    await page.waitForTimeout(5_000); // until the controls have faded
    await page.screenshot({ path: `${asked.docs}/live-${screen}.png` });
  }
});
