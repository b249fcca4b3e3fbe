// The browser streaming page: devices, preview, audio level and the start button. live_ingest.js sends the video.
const root = document.getElementById('film');
const RESUME_WITHIN_MS = 600_000;
const SCREEN = 'screen';

const part = (name) => document.getElementById(`film-${name}`);
const [video, button, camera, microphone] = ['video', 'button', 'camera', 'microphone'].map(part);
let media = null;
let broadcast = null;
let sound = null;
let heardAt = 0;
let wakeLock = null;
let ingest = null;

// Persists the selected devices, and the stream to resume when the page is reopened.
const storage = {
  read(key) {
    try { return JSON.parse(localStorage.getItem(key)) ?? {}; } catch { return {}; }
  },
  write(key, value) {
    try { if (value) localStorage.setItem(key, JSON.stringify(value)); else localStorage.removeItem(key); } catch { /* storage is off */ }
  },
};

// Shows the one sentence of `group` that is for `name`.
function showMessage(group, name) {
  for (const line of part(group).children) line.hidden = line.dataset.for !== name;
}

async function listDevices() {
  const devices = await navigator.mediaDevices.enumerateDevices();
  for (const [select, kind, track] of [[camera, 'videoinput', media?.getVideoTracks()[0]], [microphone, 'audioinput', media?.getAudioTracks()[0]]]) {
    const isScreen = select.value === SCREEN && track;
    const options = devices.filter((device) => device.kind === kind && device.deviceId).map((device) => new Option(device.label, device.deviceId));
    if (select === camera && navigator.mediaDevices.getDisplayMedia) options.push(new Option(select.dataset.screen, SCREEN));
    select.replaceChildren(...options);
    select.value = isScreen ? SCREEN : track?.getSettings().deviceId ?? '';
  }
}

async function capture(wanted) {
  const audio = { deviceId: wanted.microphone ? { exact: wanted.microphone } : undefined };
  const size = { width: { ideal: 1280 }, height: { ideal: 720 }, frameRate: { ideal: 25 } };
  if (wanted.camera !== SCREEN) {
    return navigator.mediaDevices.getUserMedia({ audio, video: { ...size, deviceId: wanted.camera ? { exact: wanted.camera } : undefined } });
  }
  const screen = await navigator.mediaDevices.getDisplayMedia({ video: { width: { max: 1920 }, height: { max: 1080 }, frameRate: 15 } });
  // A screen that stands still would give no frames, and viewers no segments.
  await screen.getVideoTracks()[0].applyConstraints({ width: { max: 1920 }, height: { max: 1080 }, frameRate: { min: 5, max: 15 } }).catch(() => {});
  try {
    screen.addTrack((await navigator.mediaDevices.getUserMedia({ audio })).getAudioTracks()[0]);
  } catch (error) {
    release(screen);
    throw error;
  }
  return screen;
}

function release(stream) {
  stream?.getTracks().forEach((track) => track.stop());
}

// Uses the requested devices, or else the defaults. If screen sharing is denied, the video is unchanged.
async function startCapture(wanted) {
  if (wanted.camera !== SCREEN) release(media); // a phone opens one camera at a time
  try {
    const next = await capture(wanted).catch((error) => {
      if (wanted.camera === SCREEN || error.name === 'NotAllowedError') throw error;
      return capture({});
    });
    release(media);
    media = next;
    video.srcObject = media;
    video.classList.toggle('is-mirrored', wanted.camera !== SCREEN && media.getVideoTracks()[0].getSettings().facingMode !== 'environment');
    // The camera does not take the place of a screen by itself: the author may not expect to be seen.
    for (const track of media.getTracks()) track.onended = () => (wanted.camera === SCREEN ? onScreenShareEnded() : startCapture({}));
    if (wanted.camera !== SCREEN) storage.write('film-devices', wanted);
    startAudioMeter();
    broadcast?.restartSession();
    showMessage('problems', '');
  } catch (error) {
    if (wanted.camera === SCREEN) camera.value = '';
    if (!media?.active) media = null;
    if (!media) showMessage('problems', { NotAllowedError: 'denied', NotFoundError: 'missing' }[error.name] ?? 'taken');
  }
  await listDevices();
  showButton();
}

function onScreenShareEnded() {
  release(media);
  media = null;
  camera.value = '';
  showMessage('problems', 'unshared');
  showButton();
}

function startAudioMeter() {
  sound?.context.close();
  const context = new AudioContext();
  sound = context.createAnalyser();
  context.createMediaStreamSource(media).connect(sound);
  heardAt = performance.now();
}

function showAudioLevel() {
  if (sound?.context.state !== 'running') return; // some browsers wait for a click
  const samples = new Float32Array(sound.fftSize);
  sound.getFloatTimeDomainData(samples);
  const peak = samples.reduce((max, sample) => Math.max(max, Math.abs(sample)), 1e-6);
  const level = Math.max(0, 1 + Math.log10(peak) / 3); // from -60 dB to 0 dB
  part('level').value = Math.max(level, part('level').value - 0.08);
  if (level > 0.1) heardAt = performance.now();
  part('silent').hidden = !media || performance.now() - heardAt < 10_000;
}

function showButton() {
  button.disabled = !media && !broadcast;
  button.textContent = broadcast ? button.dataset.stop : button.dataset.start;
  button.className = broadcast ? 'plain' : 'main';
  part('again').hidden = Boolean(media);
}

async function keepAwake() {
  if (broadcast && !document.hidden) wakeLock = await navigator.wakeLock?.request('screen').catch(() => null);
}

function reportStatus(status) {
  root.dataset.status = status;
  showMessage('status', status);
  part('go-live').hidden = !['rehearsal', 'late'].includes(status);
  part('slow').hidden = !broadcast.isSlow;
  if (broadcast.mark && camera.value !== SCREEN && media) storage.write(root.action, { ...broadcast.mark, at: Date.now() });
  else storage.write(root.action, null);
}

async function startStreaming(resumed) {
  broadcast = new ingest.BrowserStream({ url: root.action, csrf: root.elements.csrf.value, media: () => media, reportStatus, resumed });
  showButton();
  keepAwake();
  await broadcast.run();
  broadcast = null;
  storage.write(root.action, null);
  part('slow').hidden = true;
  wakeLock?.release();
  showButton();
}

// The lock tells a second tab that the first one is still open.
function startStreamingWithLock(resumed) {
  if (!navigator.locks) return startStreaming(resumed);
  return navigator.locks.request(root.action, { ifAvailable: true }, (lock) => (lock || !resumed ? startStreaming(resumed) : null));
}

// The chat reads from an edge, with a token that the player holds on other pages.
async function maintainChatToken() {
  const { ViewingSession } = await import(root.dataset.player);
  const live = root.closest('[data-live]');
  const viewing = new ViewingSession(`/live/${live.dataset.live}/token`, root.elements.csrf.value, new AbortController().signal, () => {
    live.dataset.base = viewing.base ?? '';
    document.dispatchEvent(new CustomEvent('live-token', { detail: { base: viewing.base } }));
  });
  document.addEventListener('live-refused', ({ detail }) => viewing.handleDenied(detail.base));
  window.addEventListener('focus', () => viewing.response?.button && viewing.requestToken(true)); // the studio in another tab has taken the token
  viewing.requestToken();
}

async function init() {
  maintainChatToken();
  ingest = await import(root.dataset.takes);
  if (!window.isSecureContext) return showMessage('problems', 'insecure');
  if (!navigator.mediaDevices || !ingest.supportedMimeType()) return showMessage('problems', 'old');
  part('controls').hidden = false;
  root.onsubmit = (event) => {
    event.preventDefault();
    if (broadcast) broadcast.stop(); else startStreamingWithLock();
  };
  part('go-live').onclick = ({ target }) => fetch(target.formAction, { method: 'POST', body: new URLSearchParams(new FormData(root)), redirect: 'manual' });
  camera.onchange = microphone.onchange = () => startCapture({ camera: camera.value, microphone: microphone.value });
  part('again').onclick = () => startCapture(storage.read('film-devices'));
  navigator.mediaDevices.ondevicechange = listDevices;
  video.onresize = () => broadcast?.restartSession(); // a phone was turned: copied video can't change its size
  document.addEventListener('click', () => sound?.context.resume());
  document.addEventListener('visibilitychange', keepAwake);
  window.addEventListener('beforeunload', (event) => broadcast && event.preventDefault());
  setInterval(showAudioLevel, 100);
  await startCapture(storage.read('film-devices'));
  const { at, ...mark } = storage.read(root.action);
  if (media && Date.now() - at < RESUME_WITHIN_MS) startStreamingWithLock(mark);
}

if (root) init();
