// The browser's part of tests/integration/test_shows_check_in.py. Prints its figures as JSON.
import assert from 'node:assert/strict';
import { launch } from './browser.mjs';
import { jsQR, looks, makeCameraVideo, openScanner, useCamera } from './scanner_phones.mjs';

const [site, , scenarioJson] = process.argv.slice(2);
const { links, film, papers, queues } = JSON.parse(scenarioJson);
const times = {};
const record = (name, ms) => (times[name] ??= []).push(ms);
const appearanceOf = (ordinal) => Object.keys(looks)[ordinal % 3];

// Runs in the page: notes in `began` when the video first shows each scene.
function recordScenes() {
  const video = document.getElementById('video');
  const corner = new OffscreenCanvas(1, 1).getContext('2d', { willReadFrequently: true });
  window.began = []; // without the opening scene
  video.requestVideoFrameCallback(function shown(_, { presentationTime }) {
    corner.drawImage(video, 16, 16, 16, 16, 0, 0, 1, 1);
    const isWhite = corner.getImageData(0, 0, 1, 1).data[1] > 127;
    if (isWhite === (window.began.length % 2 === 0)) window.began.push(presentationTime);
    video.requestVideoFrameCallback(shown);
  });
}

// The holder of printed ticket n is called NnN. Returns the blurred frames.
async function filmTickets(browser, phone, network, from, count) {
  const opening = { png: papers[0], look: { ...looks.printed, light: looks.printed.dark } }; // no code, while the camera starts
  const scenes = papers.slice(from, from + count).map((png, ordinal) => ({ png, look: looks[appearanceOf(ordinal)] }));
  const frames = (await makeCameraVideo(browser, film, [opening, ...scenes])).slice(1);
  await phone.evaluate(recordScenes);
  await phone.locator('#start').click();
  await phone.waitForFunction((all) => window.verdicts.filter((seen) => seen.verdict === 'in').length === all, count, { polling: 200 });
  const { verdicts, began: startedAt } = await phone.evaluate(() => ({ verdicts: window.verdicts, began: window.began }));
  for (let ordinal = 0; ordinal < count; ordinal++)
    record(`${network}, ${appearanceOf(ordinal)}`, verdicts.find((seen) => seen.text.includes(`N${from + ordinal}N`)).at - startedAt[ordinal]);
  await phone.reopen();
  return frames.filter((_, ordinal) => appearanceOf(ordinal) === 'blurred');
}

// Runs in a page. jsQR gets the middle square, as our reader does.
async function readByJsQR(frames) {
  const figures = { read: 0, of: frames.length, ms: 0 };
  for (const frame of frames) {
    const square = new OffscreenCanvas(720, 720).getContext('2d');
    square.drawImage(await createImageBitmap(await (await fetch(`data:image/jpeg;base64,${frame}`)).blob()), -280, 0);
    const startedAt = performance.now();
    if (window.jsQR(square.getImageData(0, 0, 720, 720).data, 720, 720)) figures.read += 1;
    figures.ms += (performance.now() - startedAt) / frames.length;
  }
  return figures;
}

useCamera(film);
const browser = await launch();
try {
  const phones = [await openScanner(browser, site, links[0]), await openScanner(browser, site, links[1])];
  const half = papers.length / 2;
  const blurred = await filmTickets(browser, phones[0], 'online', 0, half);
  for (const phone of phones) phone.network.cuts = /./;
  blurred.push(...await filmTickets(browser, phones[0], 'offline', half, half));
  for (const [entrance, phone] of phones.entries()) {
    for (const [ordinal, code] of queues[entrance].entries()) {
      if (ordinal % 50 === 49) await phone.reopen();
      const seen = await phone.scan(code);
      assert.equal(seen.verdict, queues[entrance].indexOf(code) < ordinal ? 'duplicate' : 'in');
      record('offline, hand scanner', seen.at - seen.typedAt);
    }
    await phone.reopen(); // else the server could still overrule the last green
  }
  await Promise.all(phones.map((phone) => phone.reconnect()));
  assert.deepEqual(phones.flatMap((phone) => phone.errors), []);
  const peer = await browser.newPage();
  await peer.evaluate(jsQR);
  console.log(JSON.stringify({ times, jsQR: await peer.evaluate(readByJsQR, blurred) }));
} finally {
  await browser.close();
}
