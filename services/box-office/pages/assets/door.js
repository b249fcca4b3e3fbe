// The door's page: takes codes from the camera and from hand scanners, and shows each verdict at once. The device
// judges by itself; the server's answer can only turn a green that is still on the screen into red.
// Where this script can't work (no HTTPS, no list yet), the form goes to the server.
const SAME_CODE = 2000; // ms for which a code must be out of the picture before it counts again
const NEXT_CODE = 700; // ms after a verdict in which the camera takes no other code
const OVERRULE = 1500; // ms in which the server may overrule a green
const SHOWN = { green: 1500, red: 4000 };

const part = id => document.getElementById(id);
const files = part('scanner').dataset;
const isGreen = verdict => verdict === 'in' || verdict === 'new';
const countWords = part('count').textContent;
let ledger, speaker, track, hiding;
let shown = { at: -Infinity };

const clock = at => new Date(at).toLocaleTimeString(document.documentElement.lang,
  { hour: '2-digit', minute: '2-digit', timeZone: ledger.list?.time_zone });

// One high beep, or two low ones. Browsers allow sound only after a tap or a key.
function beep(isGood) {
  navigator.vibrate?.(isGood ? 60 : [200, 80, 200]);
  if (!speaker) return;
  for (const [delay, length] of isGood ? [[0, 0.15]] : [[0, 0.25], [0.33, 0.25]]) {
    const tone = speaker.createOscillator();
    tone.type = isGood ? 'sine' : 'square';
    tone.frequency.value = isGood ? 1320 : 220;
    tone.connect(speaker.destination);
    tone.start(speaker.currentTime + delay);
    tone.stop(speaker.currentTime + delay + length);
  }
}

function hide() { part('verdict').hidden = true; }

function hideLater() {
  clearTimeout(hiding);
  hiding = setTimeout(hide, isGreen(shown.verdict) ? SHOWN.green : SHOWN.red);
}

function show({ verdict, name, kind, first }, text, scan) {
  shown = { verdict, text, scan, at: performance.now() };
  for (const line of part('verdict').querySelectorAll('[data-for]')) line.hidden = !line.dataset.for.split(' ').includes(verdict);
  part('holder').textContent = name ?? '';
  part('kind').textContent = kind ?? '';
  part('first').textContent = first ? `${clock(first.at)} · ${first.door}` : '';
  part('verdict').dataset.verdict = verdict;
  part('verdict').classList.add('whole');
  part('verdict').hidden = false;
  hideLater();
  beep(isGreen(verdict));
}

// A later answer changes nothing: the person has gone in, and the report lists the entry.
function overrule(scan, answer) {
  if (scan !== shown.scan || !scan.is_let_in) return;
  if (answer.verdict === 'in') part('holder').textContent = answer.name;
  else if (performance.now() - shown.at < OVERRULE) {
    scan.is_let_in = false;
    show({ ...answer, first: scan.first }, shown.text, scan);
    ledger.refresh();
  }
}

function showState() {
  if (ledger.list || ledger.isClosed) {
    part('open').hidden = ledger.isClosed;
    part('closed').hidden = !ledger.isClosed;
  }
  if (ledger.isClosed) track?.stop();
  const isFilming = track?.readyState === 'live';
  part('start').hidden = isFilming || !ledger.list;
  part('video').hidden = !isFilming;
  part('torch').hidden = !isFilming || !track.getCapabilities?.().torch;
  part('kept').hidden = !ledger.list || !ledger.isKept;
  part('offline').hidden = !ledger.list || ledger.isOnline;
  part('unsent').textContent = ledger.unsent().length;
  part('waiting').hidden = ledger.unsent().length === 0;
  if (!ledger.list) return;
  const numbers = ledger.count();
  part('count').textContent = countWords.replace(/\d+/g, () => numbers.shift());
  part('listed').textContent = clock(ledger.list.listedAt);
}

function stayAwake() {
  if (!ledger.isClosed) navigator.wakeLock?.request('screen').catch(() => {});
}

function wakeSpeaker() {
  if (navigator.audioSession) navigator.audioSession.type = 'playback'; // also on an iPhone that is set to silent
  speaker = speaker ?? new (window.AudioContext ?? window.webkitAudioContext)();
  speaker.resume();
}

function listenToCamera(film, check) {
  const lastSeen = new Map();
  function seen(text) {
    const now = performance.now();
    const isHeld = now - (lastSeen.get(text) ?? -Infinity) < SAME_CODE;
    if (!isHeld && now - shown.at < NEXT_CODE) return;
    lastSeen.set(text, now);
    if (!isHeld) check(text);
    else if (text === shown.text) hideLater();
  }
  part('start').addEventListener('click', async () => {
    part('start').disabled = true;
    track = await film(part('video'), files, seen).catch(() => null);
    track?.addEventListener('ended', showState);
    part('start').disabled = false;
    part('no-camera').hidden = Boolean(track);
    part('torch').setAttribute('aria-pressed', false);
    stayAwake();
    showState();
  });
  part('torch').addEventListener('click', () => {
    const torch = part('torch').getAttribute('aria-pressed') !== 'true';
    track.applyConstraints({ advanced: [{ torch }] }).then(() => part('torch').setAttribute('aria-pressed', torch), () => {});
  });
}

function listenToKeys(check) {
  part('typed').addEventListener('submit', event => {
    if (!ledger.list) return;
    event.preventDefault();
    check(part('code').value);
    part('code').value = '';
  });
  addEventListener('keydown', event => { // a hand scanner types wherever the focus is
    if (event.key === 'Escape') hide();
    else if (/^\S$/.test(event.key) && !event.ctrlKey && !event.metaKey) part('code').focus();
  });
}

// A long list is fetched less often.
async function keepInStep() {
  await ledger.send();
  await ledger.refresh();
  setTimeout(keepInStep, ledger.tickets.size > 1000 || ledger.isClosed ? 30_000 : 10_000);
}

async function start() {
  const [{ judge, signatureCheck }, { Ledger }, { film }] = await Promise.all([files.judge, files.ledger, files.camera].map(file => import(file)));
  const isSigned = await signatureCheck(files.ed25519);
  ledger = new Ledger(files.link, showState, overrule);
  await ledger.load();

  async function checkNow(text) {
    if (!ledger.isOpen()) return void ledger.refresh();
    const found = await judge(text, ledger, isSigned);
    show(found, text, found.read && await ledger.add(found.read, isGreen(found.verdict)));
    showState();
    ledger.send();
    if (found.verdict === 'forged') ledger.refresh(); // the key may be newer than the list
  }
  let turn = Promise.resolve(); // one code at a time, so that a code that comes twice is let in once
  const check = text => { turn = turn.then(() => checkNow(text)).catch(console.error); };

  listenToCamera(film, check);
  listenToKeys(check);
  part('verdict').addEventListener('click', hide);
  for (const touch of ['click', 'keydown']) addEventListener(touch, wakeSpeaker);
  addEventListener('online', () => ledger.send().then(() => ledger.refresh()));
  document.addEventListener('visibilitychange', () => {
    if (document.hidden) return;
    stayAwake();
    turn = turn.then(() => ledger.load()).then(showState); // the link may have scanned in another tab
    if (track?.readyState === 'live') part('video').play().catch(() => {});
  });
  stayAwake();
  showState();
  keepInStep();
}

if (crypto.subtle) start();
