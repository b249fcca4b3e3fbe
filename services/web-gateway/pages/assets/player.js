// Handles the events that Boomstream's player posts to the parent page (boomstream.com/documentation/api/player-api).
//
// During playback, reports the watched time and position, so that the video resumes there on any device. If the player
// is silent for ten seconds, asks the site for a diagnosis and shows it below the frame until the player starts. At
// the device limit, the page reloads with the poster once the limit is raised, because the frame's link predates the
// change.
//
// A player says `loaded` only once, and a module could run later than that. So the site's lesson, which may come with its frame,
// loads this file as a classic script before the frame. The file must stay free of import and export.
const startTimeout = 10_000; // ms
const retryDelay = 2_000;
const maxPolls = 15; // polls while the diagnosis is pending
const reportInterval = 15_000;
const seekDelay = 1_500; // ms that a seek takes
const nearEnd = 5; // seconds

const watched = new WeakSet();
const isPlayer = (frame) => /^\/(app\/)?play\//.test(frame.getAttribute('src') ?? '');

// Seeks to the resume position. Boomstream's documentation used to say seconds and now says percent: the resulting
// position shows which applies, or that the player was not ready. Stops if the viewer has seeked elsewhere.
function createSeeker(frame, { code, duration }, targetTime) {
  const percent = (100 * targetTime) / duration;
  let attempt_count = 0;
  let since = 0;

  function seek(data) {
    attempt_count += 1;
    since = Date.now();
    frame.contentWindow.postMessage({ code, method: 'action', action: 'seek', data }, '*');
  }

  seek(percent);
  return (time) => { // true: there is nothing more to do
    if (Date.now() - since < seekDelay) return false;
    const near = (playhead) => Math.abs(time - playhead) < 5;
    if (near(targetTime) || attempt_count === 3) return true;
    if (near(percent) && (attempt_count > 1 || !near(0))) seek(targetTime);
    else if (near(0)) seek(percent);
    else return true;
    return false;
  };
}

// Counts and reports the played time. Reports are cumulative, so a lost one does no harm.
function createReporter(frame) {
  const address = `${frame.getAttribute('src')}/watched`;
  let played = 0; // ms
  let since = 0; // 0: it does not play
  let playhead = { time: 0, duration: 0 };
  let last = 0;
  let isThere = null; // called on each time update until the resume position is reached

  async function report() {
    last = Date.now();
    const body = new URLSearchParams({
      played: Math.round(played / 1000),
      position: Math.floor(playhead.time),
      length: Math.round(playhead.duration),
    });
    const response = await fetch(address, { method: 'POST', body, keepalive: true, credentials: 'omit' }).catch(() => null);
    return response?.ok ? response.json() : null;
  }

  async function resume() {
    const known = await report();
    if (!(known?.go_on_at > 0 && known.go_on_at < playhead.duration)) return;
    isThere = createSeeker(frame, playhead, known.go_on_at);
  }

  document.addEventListener('visibilitychange', () => {
    if (document.hidden && played > 0 && frame.isConnected) report();
  });

  return ({ method, code, time, duration }) => {
    const now = Date.now();
    if (since) played += Math.min(now - since, reportInterval); // a device that slept has played nothing
    if (method === 'play') since = now;
    else if (method === 'pause' || method === 'stop') since = 0;
    else if (since) since = now;
    if (Number.isFinite(time)) playhead = { code, time, duration: Number.isFinite(duration) ? duration : playhead.duration };

    if (method === 'loaded') resume();
    else if (isThere && method === 'time') {
      if (isThere(time)) isThere = null;
    } else if (method === 'pause' || method === 'stop' || (since && now - last > reportInterval)) report();
  };
}

function monitorPlayer(frame) {
  if (watched.has(frame) || !isPlayer(frame)) return;
  watched.add(frame);
  const onPlayerEvent = createReporter(frame);
  const note = document.createElement('p');
  note.className = 'error';
  note.setAttribute('role', 'status');
  let timer = setTimeout(diagnoseStall, startTimeout, 1);
  let missing = false; // devices

  async function diagnoseStall(times) {
    if (!frame.isConnected) return;
    const response = await fetch(frame.getAttribute('src'), { method: 'POST' }).catch(() => null);
    if (timer === 0) return; // it has started meanwhile
    if (response?.status === 202 && times < maxPolls) timer = setTimeout(diagnoseStall, retryDelay, times + 1);
    const diagnosis = response?.status === 200 ? await response.json() : null;
    if (missing && (diagnosis ? !diagnosis.lacks_devices : response?.status === 404)) { // devices are available, or the link has expired
      window.location.reload();
      return;
    }
    missing ||= diagnosis?.lacks_devices;
    if (missing) timer = setTimeout(diagnoseStall, startTimeout, 1);
    if (!diagnosis || note.isConnected) return;
    note.textContent = `${diagnosis.sentence} ${diagnosis.action}`;
    frame.after(note);
  }

  window.addEventListener('message', ({ source, data }) => {
    if (source !== frame.contentWindow || !source) return;
    clearTimeout(timer);
    timer = 0;
    note.remove();
    if (typeof data?.method !== 'string') return;
    onPlayerEvent(data);
    // The stylesheet moves the next lesson up to a frame whose video has ended.
    if (data.method === 'stop') frame.toggleAttribute('data-ended', !(data.time < data.duration - nearEnd));
    if (data.method === 'play') frame.removeAttribute('data-ended');
  });
}

const scanFrames = () => document.querySelectorAll('iframe').forEach(monitorPlayer);
new MutationObserver(scanFrames).observe(document.body, { childList: true, subtree: true });
scanFrames();

// ---- Lesson page: the player replaces its poster. Without this script the page reloads with it. ----

async function playInline(form) {
  const response = await fetch(form.action, { method: 'POST', body: new URLSearchParams(new FormData(form)) }).catch(() => null);
  const page = new DOMParser().parseFromString(await response?.text() ?? '', 'text/html');
  const frame = page.querySelector('iframe.player');
  if (!frame) {
    window.location.reload(); // that says why
    return;
  }
  form.replaceWith(frame);
  frame.focus();
}

if (!document.body.dataset.refresher) { // the Mini App has its own way
  document.addEventListener('submit', (event) => {
    if (!event.target.matches('form.player')) return;
    event.preventDefault();
    playInline(event.target);
  }, { capture: true });
}

// A player only appears after a tap, so it starts automatically.
window.addEventListener('message', ({ source, data }) => {
  const isOurs = [...document.querySelectorAll('iframe.player')].some((frame) => frame.contentWindow === source);
  if (isOurs && data?.method === 'loaded') source.postMessage({ code: data.code, method: 'action', action: 'play' }, '*');
});
