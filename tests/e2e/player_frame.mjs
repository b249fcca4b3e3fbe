// player_frame.mjs PART PICTURES FACTS: the frame around the player, for test_watching.py. PART is a function below.
import assert from 'node:assert/strict';
import { assertAccessible } from './axe.mjs';
import { flags, launch, screens } from './browser.mjs';
import { signInByLink } from './sign_in.mjs';

const [part, images, facts] = process.argv.slice(2);
const { site, sandbox, email, author, lesson, telegramId } = JSON.parse(facts);
const UPRIGHT = { width: 320, height: 568 };
const SIDEWAYS = [{ width: 568, height: 320 }, { width: 851, height: 310 }, { width: 932, height: 430 }];
const START_TIMEOUT_MS = 10_000; // of player.js

async function control(method, path, body) {
  const response = await fetch(`${sandbox}/control/${path}`, { method, body: body && JSON.stringify(body) });
  assert.ok(response.ok, `${path}: ${response.status}`);
  return response.json();
}

const watchButton = (view) => view.locator('form.player button');
const videoIn = (view) => view.frameLocator('iframe.player').locator('video');
const positionOf = (video) => video.evaluate((element) => element.currentTime);

// Also fails if the video has started again since `from`.
async function assertMoves(video, from = 0) {
  assert.ok(await positionOf(video) >= from, 'the video has restarted');
  await video.evaluate((element) => new Promise((moved) => {
    const start = element.currentTime;
    element.addEventListener('timeupdate', () => element.currentTime > start + 0.2 && moved());
  }));
  return positionOf(video);
}

// The frame is inside the view, and nothing of ours covers one of its corners.
const waitUntilFits = (view) => view.waitForFunction(() => {
  const frame = document.querySelector('iframe.player');
  const { left, top, right, bottom, height } = frame.getBoundingClientRect();
  const corners = [left + 12, right - 12].flatMap((x) => [top + 2, bottom - 2].map((y) => document.elementFromPoint(x, y)));
  return corners.every((corner) => corner === frame) && height >= Math.min(window.innerHeight, (window.innerWidth * 9) / 16) - 24;
});

async function turnPhone(page, view, name) {
  let position = await assertMoves(videoIn(view));
  for (const size of SIDEWAYS.flatMap((sideways) => [sideways, UPRIGHT])) {
    await page.setViewportSize(size);
    await waitUntilFits(view);
    await page.screenshot({ path: `${images}/player-${name}-${size.width}.png`, scale: 'css' });
    position = await assertMoves(videoIn(view), position);
  }
}

// Lets the wait for the player end at once.
async function skipStartTimeout(page) {
  await page.locator('.playback').waitFor();
  await page.clock.runFor(START_TIMEOUT_MS);
}

// The whole help is on the screen with the player, either way up. It has this sentence, and one filled button.
async function assertHelp(page, sentence, button) {
  const help = page.locator('.playback-help');
  await help.getByText(sentence).waitFor();
  assert.deepEqual(await help.locator(':is(button, .button):not(.plain)').allTextContents(), [button]);
  for (const size of [SIDEWAYS[0], UPRIGHT]) {
    await page.setViewportSize(size);
    await page.waitForFunction(() => {
      const { top, bottom } = document.querySelector('.playback').getBoundingClientRect();
      return top > -1 && bottom < window.innerHeight + 1;
    });
  }
}

async function onTheSite(page) {
  await page.setViewportSize(UPRIGHT);
  await signInByLink(page, site, email);
  await page.goto(`${site}/lessons/${lesson}`);
  assert.equal(await page.locator('.up-next :is(button, .button):not(.plain)').count(), 0, 'a filled button skips the video');
  await page.setViewportSize(SIDEWAYS[1]);
  const label = await watchButton(page).locator('span').boundingBox();
  assert.ok(label.y + label.height <= SIDEWAYS[1].height, 'sideways, nothing shows that the poster plays');
  await page.setViewportSize(UPRIGHT);

  await page.context().setOffline(true);
  await watchButton(page).click();
  await assertHelp(page, 'There is no connection', 'Try again');
  await page.context().setOffline(false);
  await assertHelp(page, 'If the video does not start, try again.', 'Try again');
  const playerRequest = page.waitForRequest(/id_recovery/);
  const pagesInHistory = await page.evaluate(() => window.history.length);
  await page.getByRole('button', { name: 'Try again' }).click();
  assert.equal((await playerRequest).redirectedFrom().method(), 'POST', 'the tap takes a second round trip');
  await turnPhone(page, page, 'site');
  assert.equal(await page.evaluate(() => window.history.length), pagesInHistory);

  // Live updates add and remove elements before the player and beside it.
  const position = await positionOf(videoIn(page));
  for (const extra of ['<p class="notice" id="extra">Hello</p><div></div>', '']) {
    await page.route(`${site}/lessons/${lesson}?*`, async (route) => {
      const response = await route.fetch({ headers: { ...await route.request().allHeaders(), 'if-none-match': '' } });
      await route.fulfill({ response, body: (await response.text()).replace(/<div class="place |<form class="player /g, `${extra}$&`) });
    });
    await page.evaluate(() => window.dispatchEvent(new Event('online')));
    await page.locator('#extra').first().waitFor({ state: extra ? 'attached' : 'detached' });
    await assertMoves(videoIn(page), position);
  }
  await page.unrouteAll({ behavior: 'ignoreErrors' });
}

// On the simulated phone, the bot's menu button leads to the video.
async function openMiniApp(page, client) {
  await page.goto('about:blank');
  await page.goto(`${sandbox}/phone#${telegramId}`);
  await page.locator('#client').selectOption(client);
  await page.locator('#menu').click();
  const app = await (await page.locator('#app-frame').elementHandle()).contentFrame();
  await videoIn(app).waitFor();
  return app;
}

async function inTelegram(page) {
  let app = await openMiniApp(page, 'android');
  assert.equal(await videoIn(app).evaluate(() => document.fullscreenEnabled), false);
  await turnPhone(page, app, 'android');
  await page.setViewportSize(SIDEWAYS[1]);
  for (let time = 0; time < 2; time += 1) { // the player's button still works after the back button
    const position = await positionOf(videoIn(app));
    await app.frameLocator('iframe.player').locator('#fullscreen[aria-pressed=false]').click();
    await page.locator('#app.fullscreen').waitFor();
    assert.deepEqual(await app.locator('iframe.player').boundingBox(), { x: 0, y: 0, ...SIDEWAYS[1] });
    await page.screenshot({ path: `${images}/player-android-fullscreen.png`, scale: 'css' });
    await page.locator('#app-back').click();
    await page.locator('#app:not(.fullscreen)').waitFor();
    await assertMoves(videoIn(app), position);
    await assertMoves(videoIn(app));
    await assertMoves(videoIn(app)); // by now the page listens to the button again
  }
  await videoIn(app).evaluate((element) => { element.currentTime = 84; });
  while (await assertMoves(videoIn(app)) < 87); // a position is stored only with played time
  await page.locator('#app-back').click();
  await app.getByRole('heading', { name: 'Home', exact: true }).waitFor();
  await app.getByText(/^Resume from 1:[2-5]/).waitFor();

  // Telegram Web passes on no DRM, so the way out is offered at once.
  await page.setViewportSize(screens.phone.viewport);
  await control('PUT', 'settings', { player_is_silent: true });
  app = await openMiniApp(page, 'weba');
  assert.equal(await videoIn(app).evaluate(() => document.featurePolicy.allowsFeature('encrypted-media')), false);
  await page.screenshot({ path: `${images}/player-web.png`, scale: 'css' });
  const [window] = await Promise.all([page.context().waitForEvent('page'), app.getByRole('button', { name: 'Open in a new window' }).click({ timeout: 8_000 })]);
  await window.locator('#play').click();
  await assertMoves(window.locator('video'));
  await window.close();
  await app.getByText('does not play in the new window either').waitFor();

  // The next time, this browser gets the window at once, and no frame spends an activation.
  await app.getByRole('link', { name: 'Home' }).click();
  await app.locator('.turn form.poster button').click();
  await app.locator('.window-offer').getByRole('button', { name: 'Open in a new window' }).waitFor();
  assert.equal(await app.locator('iframe.player').count(), 0);
  await control('PUT', 'settings', { player_is_silent: false });
}

// Boomstream has lost the buyer, and the locked player posts `loaded` and focus events.
async function withLostBuyer(page) {
  await page.clock.install();
  await signInByLink(page, site, email);
  await page.goto(`${site}/lessons/${lesson}`);
  await watchButton(page).click();
  await page.frameLocator('iframe.player').locator('input[name=id_recovery]').click();
  await page.evaluate(() => { // and another window claims that it plays
    for (const time of [1, 2, 3, 4]) window.postMessage({ method: 'time', time, duration: 100 }, '*');
  });
  const repaired = page.waitForResponse((response) => response.request().postData() === 'automatic=1' && response.status() === 200);
  await skipStartTimeout(page);
  await repaired;
  assert.equal(await page.locator('.playback .error').count(), 0, 'a failure is shown without a cause');
  assert.ok((await control('GET', 'ledger')).buyers.some((buyer) => buyer.live && buyer.created === 2), 'the buyer was not restored');
  await assertAccessible(page, 'the offer of help');
  await page.screenshot({ path: `${images}/player-help.png`, scale: 'css' });
  await assertHelp(page, 'You have access to this video, so try again', 'Try again');
  await page.getByRole('button', { name: 'Try again' }).click();
  await assertMoves(videoIn(page));
}

async function inPreview(page) {
  await page.clock.install();
  await signInByLink(page, site, author);
  await page.goto(`${site}/admin/problems`);
  await page.getByRole('heading', { name: 'Playback is not confirmed' }).waitFor();
  await page.screenshot({ path: `${images}/player-health.png`, scale: 'css' });
  await control('PUT', 'settings', { player_is_silent: true });
  await page.getByRole('button', { name: 'Preview' }).click();
  await videoIn(page).waitFor();
  await skipStartTimeout(page);
  await page.screenshot({ path: `${images}/player-preview.png`, scale: 'css', fullPage: true });
  await control('PUT', 'settings', { player_is_silent: false });
  const nextPage = page.waitForResponse(/\/preview$/);
  await page.getByRole('button', { name: 'The video is playing here' }).click();
  assert.match(await (await nextPage).text(), /playback is not monitored/);
  await page.getByText('Playback is confirmed.').waitFor();
  assert.equal(await page.getByText('playback is not monitored').count(), 0);
  await page.goto(`${site}/admin/problems`);
  await page.getByText('Earned videos that are ready').waitFor();
  assert.doesNotMatch(await page.locator('main').innerText(), /not confirmed|not monitored/);
}

flags.push('--autoplay-policy=document-user-activation-required');
const browser = await launch();
try {
  for (const visit of { screens: [onTheSite, inTelegram], help: [inPreview, withLostBuyer] }[part]) {
    const page = await (await browser.newContext({ ...screens.phone, deviceScaleFactor: 1, locale: 'en-GB' })).newPage();
    page.setDefaultTimeout(120_000);
    const errors = [];
    page.on('pageerror', (error) => errors.push(error.message));
    await visit(page).catch(async (error) => {
      await page.screenshot({ path: `${images}/player-failed.png` });
      throw error;
    });
    assert.deepEqual(errors, []);
    await page.context().close();
  }
} finally {
  await browser.close();
}
