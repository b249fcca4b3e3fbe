// Progressive enhancements: visible errors, a file size check and native sharing. Pages work without this script, too.

// A request has 15 s to arrive, which is too little for a large photo on a mobile network. If this fails or comes too
// late, the server scales the original.
async function shrinkImage(field) {
  const [file] = field.files;
  if (!(file?.size > 3_000_000 && field.accept.split(',').includes(file.type))) return;
  const image = await createImageBitmap(file);
  const scale = Math.min(1, 1600 / Math.max(image.width, image.height));
  const canvas = new OffscreenCanvas(Math.round(image.width * scale), Math.round(image.height * scale));
  const context = Object.assign(canvas.getContext('2d'), { imageSmoothingQuality: 'high' });
  if (context.getImageData(0, 0, 2, 2).data.some(Boolean)) return; // privacy modes return noise for any canvas
  context.drawImage(image, 0, 0, canvas.width, canvas.height);
  const small = await canvas.convertToBlob({ type: file.type, quality: 0.95 });
  const chosen = new DataTransfer();
  chosen.items.add(new File([small], file.name, { type: small.type }));
  if (field.files[0] === file && small.size < file.size) field.files = chosen.files;
}

// <input type="file" data-max-bytes data-too-large>: a file that is too large is rejected beside its field, before it
// is sent.
document.addEventListener('change', async ({ target: field }) => {
  if (!field.dataset?.maxBytes) return;
  if (field.accept.startsWith('image/')) await shrinkImage(field).catch(() => {});
  const isTooLarge = [...field.files].some((file) => file.size > Number(field.dataset.maxBytes));
  const id = `${field.id}-wrong`;
  const others = (field.getAttribute('aria-describedby') ?? '').split(' ').filter((one) => one && one !== id);
  document.getElementById(id)?.remove();
  field.setCustomValidity(isTooLarge ? field.dataset.tooLarge : '');
  field.setAttribute('aria-invalid', isTooLarge);
  field.setAttribute('aria-describedby', (isTooLarge ? [id, ...others] : others).join(' '));
  if (!isTooLarge) return;
  const note = Object.assign(document.createElement('p'), { id, className: 'error', textContent: field.dataset.tooLarge });
  note.setAttribute('role', 'alert');
  field.before(note);
});

// <a data-share="text">: the device's own list of apps, where it has one. In the Mini App the link leads to Telegram's list.
document.addEventListener('click', (event) => {
  const link = event.target.closest('a[data-share]');
  if (!link || !navigator.share || document.body.dataset.refresher) return;
  event.preventDefault();
  navigator.share({ text: link.dataset.share }).catch(() => {}); // the reader has closed the list
});

// Tabs scroll sideways on a phone, and the current one may lie beyond the edge.
for (const tab of document.querySelectorAll('.tabs > [aria-current]')) {
  const { left, width } = tab.getBoundingClientRect();
  tab.parentElement.scrollLeft = left + (width - innerWidth) / 2;
}

// A browser refuses to send a form with an invalid field, and says nothing if that field is hidden or collapsed.
function reveal(field) {
  for (let part = field; part && part !== field.form; part = part.parentElement) {
    if (part.matches('details')) part.open = true;
    if (getComputedStyle(part).display === 'none') part.style.setProperty('display', 'grid', 'important');
  }
}
document.addEventListener('invalid', ({ target }) => reveal(target), true);
document.querySelectorAll('form [aria-invalid=true]').forEach(reveal);

// A menu closes on a click elsewhere, and on Escape.
for (const type of ['click', 'keydown']) {
  document.addEventListener(type, ({ key, target }) => {
    const menu = document.querySelector('main .menu[open]');
    if (!menu || (key ? key !== 'Escape' : menu.contains(target))) return;
    menu.open = false;
    if (key) menu.firstElementChild.focus();
  });
}
