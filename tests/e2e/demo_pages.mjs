// Opens the pages of a running deploy/demo, for the documentation's pictures. `links` is the origin of its sign-in links.

export const signInLink = async (links, name) => new URL((await fetch(`${links}/${name}`, { redirect: 'manual' })).headers.get('location'));

// `user` is the name of a sign-in link, or 'visitor'.
export async function openAs(browser, links, user, options = {}) {
  const baseURL = (await signInLink(links, 'author')).origin;
  const page = await (await browser.newContext({ baseURL, reducedMotion: 'reduce', ...options })).newPage();
  if (user === 'visitor') return page;
  await page.goto(`${links}/${user}`);
  await page.locator('main button').first().click();
  await page.waitForLoadState();
  return page;
}

export const waitForPictures = (page) => page.evaluate(() => Promise.allSettled(
  [document.fonts.ready, ...[...document.images].map((image) => Object.assign(image, { loading: 'eager' }).decode())]));
