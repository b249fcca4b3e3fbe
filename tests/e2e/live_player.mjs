// The browser's part of live/test_player.py.
import assert from 'node:assert/strict';
import { inBrowser } from './visit_helpers.mjs';
import { scenario, asViewer, backstage, waitForPlayback, expectText, video } from './live_helpers.mjs';

const [site] = process.argv.slice(2);
const { links, path, bot, telegram } = scenario;

async function checkWaitingScreen(page, checkPage) {
  await page.addInitScript(() => {
    const { now } = Date;
    Date.now = () => now() + 3_600_000; // the phone's clock is wrong
  });
  await page.locator(`.now a[href="${path}"]`).click();
  await page.getByRole('timer').getByText(/^0\d:\d\d$/).waitFor();
  assert.equal(page.url(), site + path);
  await page.getByRole('button', { name: 'Проверить звук' }).click();
  await page.waitForFunction(() => document.querySelector('video').ended);
  await checkPage(page, 'waiting');
}

async function inApp(page) {
  await page.locator('main a[href^="/live/"]').first().click();
  await waitForPlayback(page);
  assert.ok(await video(page).evaluate((v) => v.muted));
  await page.getByRole('button', { name: 'Включить звук' }).click();
  assert.ok(await video(page).evaluate((v) => !v.muted));
  await page.getByRole('button', { name: 'Во весь экран' }).click();
  assert.deepEqual(await video(page).boundingBox(), { x: 0, y: 0, ...page.viewportSize() });
  assert.ok(await page.evaluate(() => 'web_app_request_fullscreen' in window.told));
  await page.evaluate(() => window.Telegram.WebView.receiveEvent('back_button_pressed'));
  assert.equal((await video(page).boundingBox()).height < page.viewportSize().height, true, 'the back button leaves full screen first');
  assert.ok(await video(page).evaluate(async (v) => {
    const { refresh } = await import(document.body.dataset.refresher); // a stalled video may begin again meanwhile
    const { src } = v;
    document.dispatchEvent(new Event('part-shown'));
    await refresh();
    return v.isConnected && v.src === src;
  }), 'a refresh leaves the player alone');
  assert.equal(await video(page).evaluate((v) => window.miniApp.show('/dashboard').then(() => v.src)), '', 'leaving the view stops the player');
  await page.locator('main a[href^="/live/"]').first().click();
  await waitForPlayback(page);
}

async function checkRevokedTicket(page) {
  await backstage('refund');
  await expectText(page, 'Билет возвращён');
  assert.equal(await video(page).getAttribute('src'), null);
  await page.close();
}

async function onSecondDevice(desk, checkPage) {
  await desk.goto(site + path);
  await expectText(desk, /Вы уже смотрите на .*Продолжить здесь\?/);
  await checkPage(desk, 'question');
  await desk.getByRole('button', { name: 'Смотреть здесь' }).click();
  await waitForPlayback(desk);
}

async function checkResumeAfterBreak(page) {
  await backstage('kill_encoder');
  await expectText(page, 'Скоро вернёмся');
  await backstage('start_encoder');
  await waitForPlayback(page);
}

// Without JavaScript, evaluate() still works but timers do not, so this polls from outside the page.
async function withoutScripts(page) {
  await page.goto(site + path);
  for (const startedAt = Date.now(); await page.locator('noscript video').evaluate((v) => v.played.length === 0); await page.waitForTimeout(200)) {
    assert.ok(Date.now() - startedAt < 120_000, 'the picture does not start without JavaScript');
    if (await page.locator('noscript video').evaluate((v) => v.error !== null)) await page.reload();
  }
  await page.close();
}

async function checkRecording(page, checkPage) {
  // The page loads again a second after it has said that the stream is over, so the page notes what it has said.
  await page.locator('[data-says=ended]').evaluate((over) => {
    const record = () => over.hidden || sessionStorage.setItem('said', 'ended');
    new MutationObserver(record).observe(over, { attributeFilter: ['hidden'] });
  });
  await backstage('end');
  await page.waitForFunction(() => document.querySelector('[data-recording] > video')?.readyState > 1);
  assert.equal(await page.evaluate(() => sessionStorage.getItem('said')), 'ended');
  assert.equal(page.url(), site + path);
  await video(page).evaluate((v) => {
    v.currentTime = 4;
    v.playbackRate = 0.1; // a recording that has reached its end begins at 0
    return v.play();
  });
  await waitForPlayback(page);
  await video(page).evaluate((v) => v.pause());
  await checkPage(page, 'recording');
  await page.reload();
  await page.waitForFunction(() => document.querySelector('video').currentTime >= 4);
}

await inBrowser('live-player', async ({ signedIn, inMiniApp, checkPage }) => {
  const [phone, desk, plain] = (await Promise.all([signedIn('phone', links[0]), signedIn('desk', links[1]),
    signedIn('desk', links[2], { javaScriptEnabled: false })])).map(asViewer);
  await checkWaitingScreen(phone, checkPage);
  await backstage('start_encoder');
  await waitForPlayback(phone);
  assert.ok(await video(phone).evaluate((v) => !v.muted), 'a viewer who has checked the sound starts unmuted');
  const app = asViewer(await inMiniApp(bot, telegram));
  await Promise.all([inApp(app), checkPage(phone, 'live').then(() => onSecondDevice(desk, checkPage)), withoutScripts(plain)]);
  await Promise.all([checkRevokedTicket(app), expectText(phone, 'Вы продолжили просмотр'), checkResumeAfterBreak(desk)]);
  await checkRecording(desk, checkPage);
});
