// For tests/integration/test_live_browser_stream.py: a camera that shows the time, and a viewer who reads the time
// from the played video. Prints its figures as JSON.
import { execFileSync } from 'node:child_process';
import { flags } from './browser.mjs';
import { inBrowser } from './visit_helpers.mjs';

const params = JSON.parse(process.argv[4]);
flags.push('--use-fake-device-for-media-stream');

// The top of the video has 24 stripes: the bits of the clock's milliseconds. Noise below fills whatever bitrate is
// allowed.
function clockCamera() {
  const { getUserMedia } = MediaDevices.prototype;
  MediaDevices.prototype.getUserMedia = async function clock() {
    const canvas = Object.assign(document.createElement('canvas'), { width: 480, height: 270 });
    const pen = canvas.getContext('2d');
    setInterval(() => {
      const now = Date.now() % 2 ** 24;
      for (let bit = 0; bit < 24; bit += 1) {
        pen.fillStyle = (now >> bit) & 1 ? '#fff' : '#000';
        pen.fillRect(bit * 20, 0, 20, 96);
      }
      for (let n = 0; n < 60; n += 1) {
        pen.fillStyle = `hsl(${Math.random() * 360} 70% 50%)`;
        pen.fillRect(Math.random() * 480, 96 + Math.random() * 174, 12, 12);
      }
    }, 40);
    const media = canvas.captureStream(25);
    media.addTrack((await getUserMedia.call(this, { audio: true })).getAudioTracks()[0]);
    return media;
  };
}

// Seconds between the camera and the viewer's video; null without a video.
function measureDelay() {
  const video = document.querySelector('[data-live] video');
  if (!video || video.readyState < 2) return null;
  const pen = new OffscreenCanvas(480, 270).getContext('2d');
  pen.drawImage(video, 0, 0, 480, 270);
  const row = pen.getImageData(0, 40, 480, 1).data;
  let shown = 0;
  for (let bit = 0; bit < 24; bit += 1) if (row[(bit * 20 + 10) * 4 + 1] > 128) shown += 2 ** bit;
  return ((Date.now() - shown) % 2 ** 24) / 1000;
}

await inBrowser('film', async ({ signedIn }) => {
  const author = await signedIn('desk', params.author, { permissions: ['camera', 'microphone'] });
  const viewer = await signedIn('phone', params.viewer);
  for (const page of [author, viewer]) page.removeAllListeners('console'); // failed requests are the point here
  await author.addInitScript(clockCamera);
  const film = new URL(`/admin/events/${params.show}/live/browser-stream`, author.url()).href;
  await author.goto(film);
  await viewer.goto(new URL(`/live/${params.show}`, viewer.url()).href);

  // Seconds until the viewer sees what the camera has seen after this call.
  async function waitUntilVisible() {
    const startedAt = Date.now();
    for (;;) {
      const waited = (Date.now() - startedAt) / 1000;
      if ((await viewer.evaluate(measureDelay) ?? Infinity) < waited) return waited;
      if (waited > 90) throw new Error(`the viewer's picture stands; the author reads: ${await author.locator('#film-status').innerText()}`);
      await viewer.waitForTimeout(100);
    }
  }
  async function median(seconds) {
    const all = [];
    for (const end = Date.now() + seconds * 1000; Date.now() < end; await viewer.waitForTimeout(200)) all.push(await viewer.evaluate(measureDelay) ?? Infinity);
    return all.sort((a, b) => a - b)[all.length >> 1];
  }

  const figures = {};
  await author.locator('#film-button').click();
  await author.locator('#film-go-live').click();
  figures.first_picture = await waitUntilVisible();
  await median(params.seconds / 2); // the player catches up
  figures.glass_to_glass = await median(params.seconds);

  execFileSync('kill', ['-9', String(params.feeder)]); // the calling script starts it again
  figures.after_killed_stage = await waitUntilVisible();

  await author.context().setOffline(true);
  await author.locator('#film [data-for=offline]').waitFor();
  await author.waitForTimeout(7000);
  await author.context().setOffline(false);
  figures.after_no_network = await waitUntilVisible();

  author.on('dialog', (dialog) => dialog.accept());
  await author.goto(new URL('/profile', film).href);
  await viewer.waitForTimeout(2000);
  await author.goto(film);
  figures.after_closed_page = await waitUntilVisible();

  const network = await author.context().newCDPSession(author);
  await network.send('Network.emulateNetworkConditions', { offline: false, latency: 100, downloadThroughput: -1, uploadThroughput: 60_000 });
  await author.locator('#film-slow').waitFor();
  await median(params.seconds * 2);
  figures.behind_on_slow_uplink = await median(params.seconds / 2);
  console.log(JSON.stringify(figures));
});
