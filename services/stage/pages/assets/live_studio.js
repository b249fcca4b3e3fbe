// Polls the stream's health. Without this script the author reloads the page.
const state = document.getElementById('studio-state');
const lost = document.getElementById('studio-lost');

// An unchanged part stays in place, so that it keeps its focus and what is unfolded in it.
function render(element, html) {
  const next = document.createElement('div');
  next.innerHTML = html;
  const textOf = (node) => node.textContent.replace(/\s+/g, ' ').trim();
  if (textOf(next) !== textOf(element)) element.replaceChildren(...next.childNodes);
}

async function refreshStatus() {
  const path = `/admin/events/${state.closest('[data-live]').dataset.live}/live`;
  const response = await fetch(`${path}/status`, { redirect: 'error', signal: AbortSignal.timeout(15_000) });
  if (!response.ok) throw new Error(`status ${response.status}`);
  const latest = await response.json();
  const before = state.dataset.state;
  state.dataset.state = latest.state;
  if ((latest.state === 'ended') !== (before === 'ended')) window.location.replace(path); // the key has ended, or is new
  if (before !== latest.state && ['rehearsal', 'live'].includes(latest.state)) {
    document.getElementById('studio-obs')?.removeAttribute('open');
  }
  render(state, latest.state_html);
  render(document.getElementById('studio-statistics'), latest.arrival_html);
}

// A single failure, as during a restart of the daemon, is not worth a warning.
async function poll(failures = 0) {
  const failed = document.hidden ? failures : await refreshStatus().then(() => 0, () => failures + 1);
  lost.hidden = failed < 3;
  setTimeout(poll, state.dataset.state === 'ended' ? 15_000 : 2000, failed);
}
setTimeout(poll, 2000);

// Without HTTPS a browser copies only from a field that is shown.
if (!navigator.clipboard) {
  document.querySelector('[data-copy=studio-key]')?.addEventListener('click', () => {
    document.getElementById('studio-key').closest('details').open = true;
  }, { capture: true });
}
