// The browser's part of live/test_recording.py: the author puts the recording into a lesson, and a viewer plays it to its end.
import assert from 'node:assert/strict';
import { inBrowser } from './visit_helpers.mjs';

const [site, , scenarioJson] = process.argv.slice(2);
const params = JSON.parse(scenarioJson);

await inBrowser('live-recording', async ({ signedIn, checkPage }) => {
  const author = await signedIn('phone', params.author);
  await author.goto(`${site}/admin/events/${params.show}/live/recording`);
  await author.getByText('Пропущен 1 пустой или повреждённый фрагмент').waitFor();
  await checkPage(author, 'ready');
  const [file] = await Promise.all([author.waitForEvent('download'), author.getByRole('link', { name: 'Скачать MP4' }).click()]);
  assert.deepEqual([await file.failure(), file.suggestedFilename()], [null, 'recording.mp4']);
  await author.getByRole('link', { name: 'К записи' }).click();
  await author.locator('#upload-lesson').selectOption(params.lesson);
  await author.getByRole('button', { name: 'Добавить в этот урок' }).click();
  await author.locator('#upload-lesson').waitFor({ state: 'detached' });

  const viewer = await signedIn('phone', params.viewer);
  await viewer.goto(`${site}/live/${params.show}`);
  await viewer.getByText('Доступ к записи закончится').waitFor();
  await viewer.waitForFunction(() => document.querySelector('video').readyState >= 2);
  await viewer.locator('video').evaluate((video) => Object.assign(video, { muted: true, playbackRate: 8 }).play());
  await viewer.waitForFunction(() => document.querySelector('video').ended);
  assert.equal(await viewer.locator('video').evaluate((video) => Math.round(video.duration)), 7);
  await checkPage(viewer, 'viewer');
});
