// What the tests of the live video share. tests/support/stream_controller.py is the other end.
import assert from 'node:assert/strict';

export const scenario = JSON.parse(process.argv[4]);

// Runs the callback `action` of the Python test, and returns its result.
export async function backstage(action) {
  const response = await fetch(`${scenario.backstage}/${action}`, { method: 'POST' });
  assert.ok(response.ok, response.ok || await response.text());
  return response.json();
}

// A player meets errors and missing playlists on purpose. Every other error in the console still fails the test.
export function asViewer(page) {
  const [reportError] = page.listeners('console');
  page.off('console', reportError);
  page.on('console', (m) => /Failed to load resource: (net::|.* (403|404|50[023]) )/.test(m.text()) || reportError(m));
  return page;
}

export const video = (page) => page.locator('.live-player > video');
export const expectText = (page, text) => page.locator('.live-overlay').getByText(text).waitFor();

// Returns when the video has moved on, and nothing covers it.
export async function waitForPlayback(page) {
  await page.waitForFunction(() => {
    const { currentTime, paused, readyState, controls } = document.querySelector('.live-player > video') ?? {};
    const before = window.timeBefore;
    window.timeBefore = currentTime;
    return controls && !paused && readyState > 2 && currentTime > before;
  }, null, { polling: 100 });
  await page.evaluate(() => { delete window.timeBefore; });
}
