// Boomstream's player tells the page around it what happens, in messages (boomstream.com/documentation/api/player-api).
//
// While it plays, the site is told how much was watched and where, so that the video goes on there on any device. Where it has said
// nothing for ten seconds, the site is asked why, and what it answers stands below the frame until the player starts after all. Where
// no devices are left, the page comes anew, with the poster, as soon as there are new ones: the frame's link does not know them.
//
// A player says `loaded` only once, and a module could run later than that. So the site's lesson, which may come with its frame,
// loads this file as a classic script before the frame. The file must stay free of import and export.
const patience = 10_000; // ms
const again = 2_000;
const most = 15; // times the site is asked, while it is still finding out
const betweenReports = 15_000;
const settled = 1_500; // ms from being told where to go until the player is there
const nearEnd = 5; // seconds

const watched = new WeakSet();
const isPlayer = (frame) => /^\/(app\/)?play\//.test(frame.getAttribute('src') ?? '');

// Leads the player to where the video was left. Boomstream's documentation has said seconds and says percent: where the player then
// is shows which it was, or that it did not listen yet. Somebody who has gone elsewhere meanwhile is left alone.
function guide(frame, { code, duration }, wish) {
  const percent = (100 * wish) / duration;
  let tries = 0;
  let since = 0;

  function seek(data) {
    tries += 1;
    since = Date.now();
    frame.contentWindow.postMessage({ code, method: 'action', action: 'seek', data }, '*');
  }

  seek(percent);
  return (time) => { // true: there is nothing more to do
    if (Date.now() - since < settled) return false;
    const near = (place) => Math.abs(time - place) < 5;
    if (near(wish) || tries === 3) return true;
    if (near(percent) && (tries > 1 || !near(0))) seek(wish);
    else if (near(0)) seek(percent);
    else return true;
    return false;
  };
}

// Counts what is played, and reports it. Each report has everything since the beginning: one that is lost is no loss.
function reporter(frame) {
  const address = `${frame.getAttribute('src')}/watched`;
  let played = 0; // ms
  let since = 0; // 0: it does not play
  let place = { time: 0, duration: 0 };
  let last = 0;
  let isThere = null; // asked with each time that the player tells, until it is where the video was left

  async function report() {
    last = Date.now();
    const body = new URLSearchParams({
      played: Math.round(played / 1000),
      position: Math.floor(place.time),
      length: Math.round(place.duration),
    });
    const answer = await fetch(address, { method: 'POST', body, keepalive: true, credentials: 'omit' }).catch(() => null);
    return answer?.ok ? answer.json() : null;
  }

  async function goOn() {
    const known = await report();
    if (!(known?.go_on_at > 0 && known.go_on_at < place.duration)) return;
    isThere = guide(frame, place, known.go_on_at);
  }

  document.addEventListener('visibilitychange', () => {
    if (document.hidden && played > 0 && frame.isConnected) report();
  });

  return ({ method, code, time, duration }) => {
    const now = Date.now();
    if (since) played += Math.min(now - since, betweenReports); // a device that slept has played nothing
    if (method === 'play') since = now;
    else if (method === 'pause' || method === 'stop') since = 0;
    else if (since) since = now;
    if (Number.isFinite(time)) place = { code, time, duration: Number.isFinite(duration) ? duration : place.duration };

    if (method === 'loaded') goOn();
    else if (isThere && method === 'time') {
      if (isThere(time)) isThere = null;
    } else if (method === 'pause' || method === 'stop' || (since && now - last > betweenReports)) report();
  };
}

function watch(frame) {
  if (watched.has(frame) || !isPlayer(frame)) return;
  watched.add(frame);
  const hear = reporter(frame);
  const note = document.createElement('p');
  note.className = 'error';
  note.setAttribute('role', 'status');
  let timer = setTimeout(ask, patience, 1);
  let lacked = false; // devices

  async function ask(times) {
    if (!frame.isConnected) return;
    const answer = await fetch(frame.getAttribute('src'), { method: 'POST' }).catch(() => null);
    if (timer === 0) return; // it has started meanwhile
    if (answer?.status === 202 && times < most) timer = setTimeout(ask, again, times + 1);
    const told = answer?.status === 200 ? await answer.json() : null;
    if (lacked && (told ? !told.lacks_devices : answer?.status === 404)) { // there are, or the link is forgotten
      window.location.reload();
      return;
    }
    lacked ||= told?.lacks_devices;
    if (lacked) timer = setTimeout(ask, patience, 1);
    if (!told || note.isConnected) return;
    note.textContent = `${told.sentence} ${told.action}`;
    frame.after(note);
  }

  window.addEventListener('message', ({ source, data }) => {
    if (source !== frame.contentWindow || !source) return;
    clearTimeout(timer);
    timer = 0;
    note.remove();
    if (typeof data?.method !== 'string') return;
    hear(data);
    // The stylesheet offers the next lesson over a frame whose video has ended.
    if (data.method === 'stop') frame.toggleAttribute('data-ended', !(data.time < data.duration - nearEnd));
    if (data.method === 'play') frame.removeAttribute('data-ended');
  });
}

const look = () => document.querySelectorAll('iframe').forEach(watch);
new MutationObserver(look).observe(document.body, { childList: true, subtree: true });
look();

// ---- The site's lesson: the player comes in the place of its poster. Without this script the page comes anew with it. ----

async function playHere(form) {
  const answer = await fetch(form.action, { method: 'POST', body: new URLSearchParams(new FormData(form)) }).catch(() => null);
  const page = new DOMParser().parseFromString(await answer?.text() ?? '', 'text/html');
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
    playHere(event.target);
  }, { capture: true });
}

// A player is there because somebody has tapped: it begins by itself.
window.addEventListener('message', ({ source, data }) => {
  const isOurs = [...document.querySelectorAll('iframe.player')].some((frame) => frame.contentWindow === source);
  if (isOurs && data?.method === 'loaded') source.postMessage({ code: data.code, method: 'action', action: 'play' }, '*');
});
