// Keeps the studio's offer and totals up to date, and sends their forms without a new page, which would restart the
// video.
const section = document.querySelector('[data-sales]');
const rendered = new Map([...section.querySelectorAll('[data-follows]')].map((part) => [part.dataset.follows, part.innerHTML]));
let requestCount = 0; // counts requests, so that a response that comes late is dropped
let isSending = false;

// A poll replaces only the parts that have changed on the server, so that what the author has typed stays, and so does
// the error of a refused form. False: no such page came.
async function refreshFrom(request) {
  const requestId = (requestCount += 1);
  const response = await request;
  const page = new DOMParser().parseFromString(await response.text(), 'text/html');
  const parts = page.querySelectorAll('[data-follows]');
  for (const part of requestId === requestCount ? parts : []) {
    const name = part.dataset.follows;
    if (!isSending && rendered.get(name) === part.innerHTML) continue;
    if (response.ok) rendered.set(name, part.innerHTML);
    const old = section.querySelector(`[data-follows="${name}"]`);
    const hadFocus = old.contains(document.activeElement);
    old.replaceChildren(...part.childNodes);
    if (hadFocus) (old.querySelector('[aria-invalid]') ?? old.querySelector('button') ?? section).focus();
  }
  return parts.length > 0;
}

section.addEventListener('submit', async (event) => {
  event.preventDefault();
  event.stopPropagation();
  if (isSending) return;
  isSending = true;
  const body = new URLSearchParams(new FormData(event.target));
  const isDone = await refreshFrom(fetch(section.dataset.sales, { method: 'POST', body })).catch(() => false);
  section.querySelector('[data-unsent]').hidden = isDone;
  isSending = false;
});

async function poll() {
  if (!document.hidden && !isSending) await refreshFrom(fetch(section.dataset.sales)).catch(() => {}); // the next poll may work
  setTimeout(poll, 4000);
}
setTimeout(poll, 4000);
