// Simulates Boomstream's player: sends events to the parent page and takes its commands, with the real player's
// messages.

const { code, state, seek: unit } = document.body.dataset;
const duration = Number(document.body.dataset.seconds);

if (state === 'plays') {
  const button = document.getElementById('play');
  const playLabel = button.textContent;
  const place = document.getElementById('place');
  const shown = document.getElementById('time');
  const clock = (seconds) => `${Math.floor(seconds / 60)}:${String(Math.floor(seconds % 60)).padStart(2, '0')}`;
  let time = 0;
  let timer = 0;

  const notifyParent = (method, more = {}) => window.parent?.postMessage({ method, code, time, duration, ...more }, '*');

  function show() {
    place.value = time;
    shown.textContent = `${clock(time)} / ${clock(duration)}`;
    button.textContent = timer ? button.dataset.pause : playLabel;
  }

  function pause(method = 'pause') {
    clearInterval(timer);
    timer = 0;
    show();
    notifyParent(method);
  }

  function tick() {
    time = Math.min(duration, time + 1);
    show();
    notifyParent('time');
    if (time === duration) pause('stop');
  }

  function play() {
    if (timer) return;
    if (time === duration) time = 0;
    timer = setInterval(tick, 1000);
    show();
    notifyParent('play');
  }

  function seek(to) {
    time = Math.min(duration, Math.max(0, to));
    show();
    notifyParent('progress', { event: 'change' });
  }

  button.addEventListener('click', () => (timer ? pause() : play()));
  place.addEventListener('change', () => seek(Number(place.value)));
  window.addEventListener('message', ({ source, data }) => {
    if (source !== window.parent || data?.method !== 'action' || data.code !== code) return;
    if (data.action === 'play') play();
    if (data.action === 'pause' && timer) pause();
    if (data.action === 'seek') seek(unit === 'seconds' ? Number(data.data) : (Number(data.data) / 100) * duration);
  });
  show();
  notifyParent('loaded');
}
