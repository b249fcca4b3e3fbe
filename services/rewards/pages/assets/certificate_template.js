// The certificate template editor: updates the preview and the number of new certificates as the author types. Without
// this script the button "Preview" does the same. The server draws both, so the page shows what saving would give.
const form = document.querySelector('#design');
const debounceDelay = 300; // ms after the last key
let timer;
let pendingRequest;

async function refreshPreview() {
  pendingRequest?.abort();
  pendingRequest = new AbortController();
  const query = new URLSearchParams(new FormData(form));
  query.delete('csrf');
  const text = await fetch(`${form.getAttribute('action')}?${query}`, { signal: pendingRequest.signal })
    .then((response) => response.text()).catch(() => null);
  if (text === null) return;
  const page = new DOMParser().parseFromString(text, 'text/html');
  if (!page.querySelector('#design')) { // the form is incomplete: the old number is no longer true
    form.querySelector('#forecast').replaceChildren();
    return;
  }
  const notifies = form.elements.notifies?.checked; // it may have been checked since the request left
  for (const id of ['#preview', '#forecast']) {
    const [old, drawn] = [document.querySelector(id), page.querySelector(id)];
    if (!old.isEqualNode(drawn)) old.replaceChildren(...drawn.childNodes); // a screen reader hears only changes
  }
  if (form.elements.notifies) form.elements.notifies.checked = Boolean(notifies);
  for (const id of ['#title', '#text']) form.querySelector(id).placeholder = page.querySelector(id).placeholder;
}

if (form) {
  form.querySelector('[value=preview]').hidden = true;
  form.addEventListener('input', ({ target }) => {
    if (target.name === 'notifies') return;
    clearTimeout(timer);
    timer = setTimeout(refreshPreview, debounceDelay);
  });
  const isEdited = (field) => ['text', 'textarea'].includes(field.type) && field.value !== field.defaultValue;
  if ([...form.elements].some(isEdited)) refreshPreview(); // typed before this script had loaded
}
