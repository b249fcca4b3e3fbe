// A post's form: the preview follows the typing, and a press on a placeholder inserts it. Without this script the
// author types the placeholders, and presses "Update preview".
const form = document.querySelector('.post-form');
const debounceMs = 700; // ms without typing
let area = form.elements.text1;
let timer;
let controller;

async function refreshPreview() {
  const body = new URLSearchParams(new FormData(form));
  body.set('intent', 'preview');
  controller?.abort();
  controller = new AbortController();
  try {
    const response = await fetch(form.action, { method: 'POST', body, signal: controller.signal });
    const preview = new DOMParser().parseFromString(await response.text(), 'text/html').querySelector('.post-preview');
    if (preview) form.querySelector('.post-preview').replaceWith(preview);
  } catch {
    // The button still shows the preview, and approval checks the text itself.
  }
}

function scheduleRefresh() {
  clearTimeout(timer);
  timer = setTimeout(refreshPreview, debounceMs);
}

for (const placeholder of form.querySelectorAll('.post-slots > span')) {
  const button = Object.assign(document.createElement('button'), { type: 'button' });
  button.append(...placeholder.childNodes);
  button.addEventListener('click', () => {
    area.setRangeText(button.querySelector('code').textContent, area.selectionStart, area.selectionEnd, 'end');
    area.focus();
    scheduleRefresh();
  });
  placeholder.replaceWith(button);
}
area.selectionStart = area.value.length;
form.addEventListener('focusin', ({ target }) => {
  if (target.matches('textarea')) area = target;
});
form.addEventListener('input', ({ target }) => {
  if (!target.closest('.post-preview')) scheduleRefresh();
});
