// watch_latency.mjs FACTS: the browser's part of tests/bench/watch. Prints the milliseconds from each tap to the first moving
// frame, by place, as JSON. Each tap is a new browser profile, so the player is never cached.
import { once } from 'node:events';
import { createServer as createHttpServer } from 'node:http';
import { connect, createServer } from 'node:net';
import { flags, launch, screens } from './browser.mjs';
import { signInByLink } from './sign_in.mjs';
import { initData } from './telegram_init_data.mjs';

const { site, player, bot, email, telegramId, lesson, rounds } = JSON.parse(process.argv[2]);
const ROUND_TRIP_MS = 150;

async function listen(server) {
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return server.address().port;
}

// Delays the bytes in both directions. A new connection takes one more round trip, as its handshake would.
const delayingProxy = (port) => listen(createServer({ noDelay: true }, (client) => {
  const server = connect({ port, host: '127.0.0.1', noDelay: true });
  client.pause();
  setTimeout(() => client.resume(), ROUND_TRIP_MS);
  for (const [from, to] of [[client, server], [server, client]]) {
    from.on('data', (bytes) => setTimeout(() => to.write(bytes), ROUND_TRIP_MS / 2));
    from.on('close', () => setTimeout(() => to.destroy(), ROUND_TRIP_MS));
    from.on('error', () => {});
  }
}));

const staticPort = await listen(createHttpServer((_, response) => response.end(`<!doctype html><meta name="viewport" content="width=device-width">
<button>Watch</button><script>
document.querySelector('button').onclick = ({ target }) => { target.outerHTML = '<iframe class="player" allow="autoplay" src="${player}"></iframe>'; };
onmessage = ({ source, data }) => data.method === 'loaded' && source.postMessage({ code: data.code, method: 'action', action: 'play' }, '*');
</script>`)));

// Runs in every document. The tap's time outlives a navigation.
function recordTimes() {
  const now = () => performance.timeOrigin + performance.now();
  window.addEventListener('click', () => sessionStorage.setItem('tapped-at', now()), { capture: true });
  window.firstMove = new Promise((moved) => {
    window.addEventListener('DOMContentLoaded', () => {
      const video = document.querySelector('video');
      const onFrame = (_, { mediaTime }) => (mediaTime > 0 ? moved(now()) : video.requestVideoFrameCallback(onFrame));
      video?.requestVideoFrameCallback(onFrame);
    });
  });
}

const onSite = (path) => async (page) => {
  await signInByLink(page, site, email);
  await page.goto(site + path);
};
const inApp = (path) => async (page) => {
  await page.addInitScript(() => { window.TelegramWebviewProxy = { postEvent() {} }; });
  await page.goto(`${site}/app${path}#${new URLSearchParams({ tgWebAppData: initData(bot, telegramId), tgWebAppVersion: '8.0' })}`);
};
const places = {
  'a static page': (page) => page.goto(`http://127.0.0.1:${staticPort}/`),
  "the site's lesson": onSite(`/lessons/${lesson}`),
  "the site's Home": onSite('/dashboard'),
  "the Mini App's lesson": inApp(`/lessons/${lesson}`),
  "the Mini App's Home": inApp(''),
};

const rules = await Promise.all([site, player].map(async (url) => `MAP ${new URL(url).host} 127.0.0.1:${await delayingProxy(new URL(url).port)}`));
flags.push(`--host-resolver-rules=${rules.join(',')}`, '--autoplay-policy=document-user-activation-required');
const browser = await launch({ isTimed: true });
const times = {};
for (let round = 0; round < rounds; round += 1) {
  for (const [place, open] of Object.entries(places)) {
    const page = await browser.newPage({ ...screens.phone, deviceScaleFactor: 1, locale: 'en-GB' });
    await page.addInitScript(recordTimes);
    await open(page);
    const button = page.getByRole('button', { name: /^Watch/ }).first();
    await button.waitFor();
    await page.waitForTimeout(1_000); // the student reads the page, which finishes loading
    await button.tap();
    const movedAt = await page.frameLocator('iframe.player').locator('video').evaluate(() => window.firstMove);
    (times[place] ??= []).push(movedAt - await page.evaluate(() => Number(sessionStorage.getItem('tapped-at'))));
    await page.close();
  }
}
await browser.close();
console.log(JSON.stringify(times));
process.exit(0);
