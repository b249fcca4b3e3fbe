// The ticket scanner page: reads codes from the camera and from handheld scanners, and shows each verdict at once. The
// device validates locally; the server's response can only turn a green that is still on the screen into red. Where
// this script can't work (no HTTPS, no list yet), the form goes to the server.
const SAME_CODE_COOLDOWN = 2000; // ms for which a code must be out of the frame before it counts again
const NEXT_CODE_DELAY = 700; // ms after a verdict in which the camera takes no other code
const OVERRIDE_WINDOW = 1500; // ms in which the server may overrule a green
const DISPLAY_TIME = { green: 1500, red: 4000 };

const byId = id => document.getElementById(id);
const files = byId('scanner').dataset;
const formatNumber = (number) => (document.documentElement.lang === 'en' ? `#${number}` : `№ ${number}`);
const isGreen = verdict => verdict === 'in' || verdict === 'new';
const countTemplate = byId('count').textContent;
let scanStore, search, audio, track, hideTimer, lastManualScan;
let shown = { at: -Infinity };

const formatTime = at => new Date(at).toLocaleTimeString(document.documentElement.lang,
  { hour: '2-digit', minute: '2-digit', timeZone: scanStore.list?.time_zone });

// One high beep, or two low ones. Browsers allow sound only after a tap or a key.
function beep(isGood) {
  navigator.vibrate?.(isGood ? 60 : [200, 80, 200]);
  if (!audio) return;
  for (const [delay, length] of isGood ? [[0, 0.15]] : [[0, 0.25], [0.33, 0.25]]) {
    const tone = audio.createOscillator();
    tone.type = isGood ? 'sine' : 'square';
    tone.frequency.value = isGood ? 1320 : 220;
    tone.connect(audio.destination);
    tone.start(audio.currentTime + delay);
    tone.stop(audio.currentTime + delay + length);
  }
}

function hideVerdict() { byId('verdict').hidden = true; }

function hideLater() {
  clearTimeout(hideTimer);
  hideTimer = setTimeout(hideVerdict, isGreen(shown.verdict) ? DISPLAY_TIME.green : DISPLAY_TIME.red);
}

function showVerdict({ verdict, name, kind, first }, text, scan) {
  shown = { verdict, text, scan, at: performance.now() };
  for (const line of byId('verdict').querySelectorAll('[data-for]')) line.hidden = !line.dataset.for.split(' ').includes(verdict);
  byId('holder').textContent = name ?? '';
  byId('kind').textContent = kind ?? '';
  byId('first').textContent = first ? `${formatTime(first.at)} · ${first.entrance}` : '';
  byId('verdict').dataset.verdict = verdict;
  byId('verdict').classList.add('whole');
  byId('verdict').hidden = false;
  hideLater();
  beep(isGreen(verdict));
}

// The server can overrule an admission only within OVERRIDE_WINDOW. After that the person has gone in, and the entry
// appears in the check-in report.
function applyServerVerdict(scan, response) {
  if (scan !== shown.scan || !scan.is_admitted) return;
  if (response.verdict === 'in') byId('holder').textContent = response.name;
  else if (performance.now() - shown.at < OVERRIDE_WINDOW) {
    scan.is_admitted = false;
    showVerdict({ ...response, first: scan.first }, shown.text, scan);
    scanStore.refresh();
  }
}

function showMatches(checkIn) {
  const text = byId('code').value;
  const isSearch = Boolean(scanStore.list) && search.isSearch(text);
  const found = isSearch ? search.findTickets(text, scanStore.tickets) : [];
  byId('no-match').hidden = !isSearch || found.length > 0;
  byId('matches').replaceChildren(...found.map(([number, { name }]) => {
    const row = byId('match').content.cloneNode(true);
    row.querySelector('strong').textContent = name;
    row.querySelector('p').textContent = formatNumber(number);
    row.querySelector('button').addEventListener('click', () => checkIn(number));
    row.querySelector(scanStore.firstEntryToday(number) ? '[data-for=in]' : '[data-for=duplicate]').remove();
    return row;
  }));
}

function showState() {
  if (scanStore.list) byId('undo').hidden = !lastManualScan?.is_admitted;
  if (scanStore.list || scanStore.isClosed) {
    byId('open').hidden = scanStore.isClosed;
    byId('closed').hidden = !scanStore.isClosed;
  }
  if (scanStore.isClosed) track?.stop();
  const isCameraOn = track?.readyState === 'live';
  byId('start').hidden = isCameraOn || !scanStore.list;
  byId('video').hidden = !isCameraOn;
  byId('torch').hidden = !isCameraOn || !track.getCapabilities?.().torch;
  byId('kept').hidden = !scanStore.list || !scanStore.isKept;
  byId('offline').hidden = !scanStore.list || scanStore.isOnline;
  byId('unsent').textContent = scanStore.unsent().length;
  byId('waiting').hidden = scanStore.unsent().length === 0;
  if (!scanStore.list) return;
  const numbers = scanStore.count();
  byId('count').textContent = countTemplate.replace(/\d+/g, () => numbers.shift());
  byId('listed').textContent = formatTime(scanStore.list.listedAt);
}

function requestWakeLock() {
  if (!scanStore.isClosed) navigator.wakeLock?.request('screen').catch(() => {});
}

function unlockAudio() {
  if (navigator.audioSession) navigator.audioSession.type = 'playback'; // also on an iPhone that is set to silent
  audio = audio ?? new (window.AudioContext ?? window.webkitAudioContext)();
  audio.resume();
}

function listenToCamera(startCamera, check) {
  const lastSeen = new Map();
  function onCode(text) {
    const now = performance.now();
    const isHeld = now - (lastSeen.get(text) ?? -Infinity) < SAME_CODE_COOLDOWN;
    if (!isHeld && now - shown.at < NEXT_CODE_DELAY) return;
    lastSeen.set(text, now);
    if (!isHeld) check(text);
    else if (text === shown.text) hideLater();
  }
  byId('start').addEventListener('click', async () => {
    byId('start').disabled = true;
    track = await startCamera(byId('video'), files, onCode).catch(() => null);
    track?.addEventListener('ended', showState);
    byId('start').disabled = false;
    byId('no-camera').hidden = Boolean(track);
    byId('torch').setAttribute('aria-pressed', false);
    requestWakeLock();
    showState();
  });
  byId('torch').addEventListener('click', () => {
    const torch = byId('torch').getAttribute('aria-pressed') !== 'true';
    track.applyConstraints({ advanced: [{ torch }] }).then(() => byId('torch').setAttribute('aria-pressed', torch), () => {});
  });
}

function listenToKeys(check, checkIn) {
  byId('code').addEventListener('input', () => showMatches(checkIn));
  byId('typed').addEventListener('submit', event => {
    if (!scanStore.list) return;
    event.preventDefault();
    if (!search.isSearch(byId('code').value)) {
      check(byId('code').value);
      byId('code').value = '';
    }
    showMatches(checkIn);
  });
  addEventListener('keydown', event => { // a handheld scanner types wherever the focus is
    if (event.key === 'Escape') hideVerdict();
    else if (/^\S$/.test(event.key) && !event.ctrlKey && !event.metaKey) byId('code').focus();
  });
}

// A long list is fetched less often.
async function syncPeriodically() {
  await scanStore.send();
  await scanStore.refresh();
  setTimeout(syncPeriodically, scanStore.tickets.size > 1000 || scanStore.isClosed ? 30_000 : 10_000);
}

async function start() {
  const [{ validateTicket, createSignatureVerifier }, { ScanStore }, { startCamera }, searchModule] =
    await Promise.all([files.validation, files.store, files.camera, files.search].map(file => import(file)));
  search = searchModule;
  const isSigned = await createSignatureVerifier(files.ed25519);
  scanStore = new ScanStore(files.link, showState, applyServerVerdict);
  await scanStore.load();

  async function checkNow(text) {
    if (!scanStore.isOpen()) return void scanStore.refresh();
    const found = await validateTicket(text, scanStore, isSigned);
    showVerdict(found, text, found.read && await scanStore.add(found.read, isGreen(found.verdict)));
    showState();
    scanStore.send();
    if (found.verdict === 'forged') scanStore.refresh(); // the key may be newer than the list
  }
  async function checkInNow(number) {
    const ticket = scanStore.tickets.get(number);
    if (!scanStore.isOpen() || !ticket) return void scanStore.refresh();
    const first = scanStore.firstEntryToday(number);
    const scan = first ? undefined : await scanStore.add({ number }, true);
    showVerdict({ verdict: first ? 'duplicate' : 'in', name: ticket.name, kind: formatNumber(number), first }, '', scan);
    if (scan) {
      lastManualScan = scan;
      byId('undo-name').textContent = ticket.name || formatNumber(number);
    }
    byId('code').value = '';
    showMatches(checkIn);
    showState();
    scanStore.send();
  }
  async function undoNow() {
    await scanStore.undo(scanStore.scans.find(scan => scan.scan_id === lastManualScan.scan_id)); // load() replaces the objects
    lastManualScan = undefined;
    showState();
    scanStore.send();
  }
  let queue = Promise.resolve(); // one code at a time, so that a code that comes twice is admitted once
  const enqueue = action => { queue = queue.then(action).catch(console.error); };
  const check = text => enqueue(() => checkNow(text));
  const checkIn = number => enqueue(() => checkInNow(number));

  listenToCamera(startCamera, check);
  listenToKeys(check, checkIn);
  byId('undo').addEventListener('submit', event => {
    if (!lastManualScan) return;
    event.preventDefault();
    enqueue(undoNow);
  });
  byId('verdict').addEventListener('click', hideVerdict);
  for (const touch of ['click', 'keydown']) addEventListener(touch, unlockAudio);
  addEventListener('online', () => scanStore.send().then(() => scanStore.refresh()));
  document.addEventListener('visibilitychange', () => {
    if (document.hidden) return;
    requestWakeLock();
    queue = queue.then(() => scanStore.load()).then(showState); // the link may have scanned in another tab
    if (track?.readyState === 'live') byId('video').play().catch(() => {});
  });
  requestWakeLock();
  showState();
  syncPeriodically();
}

if (crypto.subtle) start();
