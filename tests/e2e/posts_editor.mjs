// An author chooses a subject, types, inserts a placeholder, sees the preview update, and publishes.
import { inBrowser } from './visit_helpers.mjs';

const [site, images, scenarioJson] = process.argv.slice(2);
const { author, phone, title } = JSON.parse(scenarioJson);

await inBrowser('posts', async ({ signedIn, checkPage }) => {
  const page = await signedIn('desk', author);
  await page.goto(`${site}/admin/posts`);
  await page.getByRole('link', { name: 'Новый пост' }).click();
  await page.getByRole('link', { name: title }).click();
  await page.getByRole('button', { name: '{{title}}' }).waitFor();
  await page.locator('.post-bubble img').evaluate((poster) => poster.decode());
  await page.getByLabel('Текст поста').press('Control+End');
  await page.keyboard.type('\nЖдём вас: ');
  await page.getByRole('button', { name: '{{venue}}' }).click();
  await page.locator('.post-bubble', { hasText: 'Ждём вас: Москва' }).waitFor();
  await page.getByLabel('Новости школы').check();
  // Half a date stops the form in the browser, even after a choice has hidden its field.
  await page.locator('[name=when][value=at]').check();
  const date = await page.locator('#send_at').inputValue();
  await page.locator('#send_at').press('Backspace');
  await page.locator('[name=when][value=now]').check();
  await page.locator('#send_at').waitFor({ state: 'hidden' });
  await page.getByRole('button', { name: 'Сохранить черновик' }).click();
  await page.locator('#send_at').fill(date); // waits until the field is visible
  await page.getByRole('button', { name: 'Сохранить черновик' }).click();
  await page.getByText('Черновик', { exact: true }).waitFor();
  await page.locator('.post-bubble img').evaluate((poster) => poster.decode());
  await page.screenshot({ path: `${images}/post.png` });
  await checkPage(page, 'form');
  const small = await signedIn('phone', phone);
  await small.goto(page.url());
  await checkPage(small, 'form');
  await small.getByRole('button', { name: 'Утвердить и опубликовать' }).click();
  await small.getByText('Черновик', { exact: true }).waitFor({ state: 'detached' });
  await page.goto(`${site}/admin/posts`);
  await checkPage(page, 'calendar');
});
