// Updates the grants table live (/admin/grants/stream). Each server-rendered row replaces the row with the same ID.
// Rows are inserted at most four times a second, and not while the table has focus or is hovered: a button then shows
// how many are pending.
const maxRows = 100; // rows
const renderInterval = 250; // ms
const announceInterval = 20_000;

const live = document.querySelector('#live');
const state = document.querySelector('#live-state');
const table = document.querySelector('#grants');
const region = table.closest('.table');
const pause = document.querySelector('#pause');
const button = document.querySelector('#show-new');
const announcer = document.querySelector('#announcer');

const waiting = new Map(); // id -> row; the last is the newest
const gone = new Set();
let timer = 0;
let shownAt = 0;
let unannounced = 0; // since the last screen reader announcement
let announcedAt = 0;

const withCount = (text, n) => text.replace('{n}', n);
const isPaused = () => pause.getAttribute('aria-pressed') === 'true';
const isReading = () => region.matches(':hover') || region.contains(document.activeElement) || document.hidden;

function queueRows({ html, gone: left }) {
  const box = document.createElement('template');
  box.innerHTML = html;
  for (const row of [...box.content.children].reverse()) {
    waiting.delete(row.id); // it goes to the end
    waiting.set(row.id, row);
    gone.delete(row.id);
  }
  for (const id of left) {
    waiting.delete(`grant-${id}`);
    gone.add(`grant-${id}`);
  }
  for (const id of waiting.keys()) {
    if (waiting.size <= maxRows) break;
    waiting.delete(id); // it would not stay in the table
  }
}

function renderRows() {
  for (const id of gone) document.getElementById(id)?.remove();
  gone.clear();
  unannounced += waiting.size;
  const rows = [...waiting.values()].reverse();
  for (const row of rows) {
    document.getElementById(row.id)?.remove();
    row.classList.add('fresh');
  }
  table.prepend(...rows);
  waiting.clear();
  while (table.rows.length > maxRows) table.lastElementChild.remove();
  if (table.rows.length > 0) document.querySelector('#none')?.remove();
  button.hidden = true;
  shownAt = Date.now();
  announce();
}

// A summary now and then, not every row.
function announce() {
  if (unannounced === 0 || Date.now() - announcedAt < announceInterval) return;
  announcer.textContent = withCount(live.dataset.heard, unannounced);
  unannounced = 0;
  announcedAt = Date.now();
}

function scheduleRender() {
  if (timer) return;
  timer = setTimeout(() => {
    timer = 0;
    if (waiting.size === 0 && gone.size === 0) return;
    if (!isPaused() && !isReading()) return renderRows();
    button.hidden = waiting.size === 0;
    button.textContent = withCount(live.dataset.new, waiting.size);
  }, Math.max(0, shownAt + renderInterval - Date.now()));
}

function connectStream() {
  live.hidden = false;
  const stream = new EventSource(live.dataset.stream); // reconnects automatically with the last event ID
  const setStatus = (status) => {
    live.dataset.state = status;
    state.className = `badge ${status === 'live' ? 'open' : 'bad'}`;
    state.textContent = live.dataset[status];
  };
  stream.addEventListener('open', () => setStatus('live'));
  stream.addEventListener('error', () => setStatus(stream.readyState === EventSource.CLOSED ? 'over' : 'broken'));
  stream.addEventListener('grants', (event) => {
    queueRows(JSON.parse(event.data));
    scheduleRender();
  });
  stream.addEventListener('times', (event) => {
    const times = document.querySelector('#times');
    const open = times.querySelector('details')?.open ?? false;
    times.innerHTML = event.data;
    const details = times.querySelector('details');
    if (details) details.open = open;
  });
  addEventListener('pagehide', () => stream.close());
}

pause.addEventListener('click', () => {
  pause.setAttribute('aria-pressed', String(!isPaused()));
  scheduleRender();
});
button.addEventListener('click', () => {
  renderRows();
  pause.focus(); // the button disappears, so keyboard focus must move
});
region.addEventListener('pointerleave', scheduleRender);
region.addEventListener('focusout', () => setTimeout(scheduleRender));
document.addEventListener('visibilitychange', scheduleRender);
connectStream();
