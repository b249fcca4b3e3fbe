// An open attempt: saves each answer as it is given, and shows the time that the server says is left. An answer stays
// in localStorage until the server has confirmed it, so a reload or a dead browser loses none. Requests go one at a
// time, and each answer has a version, so a late or repeated request never brings an older answer back.
const tickInterval = 250; // ms
const retryAfter = 1_000;
const clockSyncInterval = 15_000;
const requestTimeout = 8_000;

const app = window.miniApp;
let attempt = null; // see initAttempt()

// ---- Answers that the server has not confirmed: nth -> { picked, text, version } ----

function loadUnsent(path) {
  try {
    return new Map(JSON.parse(localStorage.getItem(path) ?? '[]'));
  } catch {
    return new Map(); // a browser that keeps nothing: this page alone remembers
  }
}

function saveUnsent({ path, unsent }) {
  try {
    if (unsent.size > 0) localStorage.setItem(path, JSON.stringify([...unsent]));
    else localStorage.removeItem(path);
  } catch {
    // as above
  }
}

// ---- The page ----

const choicesOf = (form) => [...form.querySelectorAll('.tick input')];
const readAnswer = (form) => ({
  selected_options: choicesOf(form).flatMap((choice, index) => (choice.checked ? [index] : [])),
  text: form.elements.text?.value ?? '',
});

function fillForm(form, { selected_options, text }) {
  choicesOf(form).forEach((choice, index) => { choice.checked = selected_options.includes(index); });
  if (form.elements.text) form.elements.text.value = text;
}

const msLeft = (s) => Math.max(0, s.endsAt - performance.now());

function render(s) {
  const setText = (selector, text) => {
    const node = s.root.querySelector(selector);
    if (node.textContent !== text) node.textContent = text;
  };
  const seconds = Math.ceil(msLeft(s) / 1000);
  setText('[role=timer]', `${Math.floor(seconds / 60)}:${String(seconds % 60).padStart(2, '0')}`);
  const answered = s.forms.map(readAnswer).filter(({ selected_options, text }) => selected_options.length > 0 || text.trim()).length;
  setText('[data-answered]', String(answered));
  const gaps = s.end.elements.with_gaps;
  gaps.disabled = answered === s.forms.length;
  gaps.parentElement.hidden = gaps.disabled;
  s.end.querySelector('button').disabled = s.isHandingIn;
  for (const form of s.forms) form.querySelector('fieldset').disabled = seconds === 0 || s.isHandingIn;
  const notes = { back: s.hasTimeBack, soon: seconds <= 60, [s.problems]: true };
  for (const note of s.root.querySelectorAll('[data-note]')) note.hidden = !notes[note.dataset.note];
}

// ---- The server ----

// Returns the server's JSON. Returns null after a failure, and names the note that the student should read in `s.problems`.
async function post(s, action, fields = {}) {
  const abort = new AbortController();
  const timer = setTimeout(() => abort.abort(), requestTimeout);
  const options = {
    method: 'POST',
    body: new URLSearchParams({ csrf: s.end.elements.csrf.value, ...fields }),
    headers: { Accept: 'application/json' },
    redirect: 'manual',
    signal: abort.signal,
  };
  try {
    const response = await (app ? app.request(`/app${s.path}/${action}`, options) : fetch(`${s.path}/${action}`, options));
    if (response.ok) return await response.json();
    s.problems = response.status >= 500 || response.status === 429 ? 'offline' : 'refused';
  } catch {
    s.problems = 'offline';
  } finally {
    clearTimeout(timer);
  }
  return null;
}

async function sendAnswer(s, ordinal, answer) {
  const form = s.forms[ordinal];
  const fields = { ordinal, version: answer.version, text: answer.text };
  for (const index of answer.selected_options) fields[`picked_${index}`] = 'on';
  const reply = await post(s, 'answers', fields);
  if (reply?.is_open && s.unsent.get(ordinal) === answer) { // else the student has changed the answer meanwhile
    s.unsent.delete(ordinal);
    saveUnsent(s);
    form.dataset.state = reply.state;
    form.dataset.stored = reply.version;
    form.querySelector('.if-unclear').textContent = reply.clarification;
    if (reply.was_superseded) fillForm(form, reply); // another device has given a newer answer
  }
  return reply;
}

// The server has not submitted the exam, because it has a question about an answer, perhaps one from another device.
function askAboutAnswer(s, { ordinal, text, clarification }) {
  const form = s.forms[ordinal];
  s.isHandingIn = false;
  render(s);
  form.dataset.state = 'unclear';
  form.querySelector('.if-unclear').textContent = clarification;
  form.elements.text.value = text;
  form.elements.text.focus();
}

function showResult(s) {
  s.isOver = true;
  s.unsent.clear();
  saveUnsent(s);
  if (app) app.show(s.root.dataset.page);
  else window.location.replace(s.root.dataset.page);
}

// Makes the one request that is due, if any. The exam is submitted only when all answers are saved, and for lack of
// time only when the server has just said so: an outage may have added time.
async function syncWithServer(s) {
  if (s.isBusy || s.isOver || performance.now() < s.notBefore) return;
  const [first] = s.unsent;
  if (!first && !s.isHandingIn && !s.problems && msLeft(s) > 0 && Math.abs(Date.now() - s.heardAt) < clockSyncInterval) return;
  s.isBusy = true;
  let reply = await (first ? sendAnswer(s, ...first) : post(s, 'clock'));
  if (reply?.is_open && s.unsent.size === 0 && (s.isHandingIn || reply.remaining_ms === 0)) reply = await post(s, 'submit');
  s.isBusy = false;
  if (!s.root.isConnected) return;
  if (!reply) s.notBefore = performance.now() + retryAfter * (0.5 + Math.random() / 2);
  else if (!reply.is_open) showResult(s);
  else {
    Object.assign(s, { problems: '', heardAt: Date.now(), endsAt: performance.now() + reply.remaining_ms, hasTimeBack: reply.has_time_back });
    if (reply.unclear) askAboutAnswer(s, reply.unclear);
    if (s.unsent.size > 1) syncWithServer(s);
  }
  render(s);
}

// ---- What the student does ----

function onAnswerChanged(s, field) {
  const ordinal = s.forms.indexOf(field.form);
  if (ordinal < 0) return;
  // The server's time of the tap, so that the later of two devices wins.
  const now = Number(s.root.dataset.now) + Math.max(0, Date.now() - s.begunAt);
  const version = Math.max(now, Number(field.form.dataset.stored) + 1, (s.unsent.get(ordinal)?.version ?? 0) + 1);
  s.unsent.set(ordinal, { ...readAnswer(field.form), version });
  saveUnsent(s);
  field.form.dataset.state = 'unsent';
  render(s);
  if (field.name !== 'text') syncWithServer(s); // typed keys wait for the next timer tick, and are saved together
}

function initAttempt(root) {
  const path = root.dataset.attempt;
  const s = {
    root,
    path,
    forms: [...root.querySelectorAll('.exam-question')],
    end: root.querySelector('.exam-end'),
    unsent: loadUnsent(path),
    begunAt: Date.now(),
    heardAt: 0, // so the clock is asked at once: the page may have loaded slowly
    endsAt: performance.now() + Number(root.dataset.left),
    hasTimeBack: !root.querySelector('[data-note=back]').hidden,
    notBefore: 0,
    problems: '',
    isBusy: false,
    isHandingIn: false,
    isOver: false,
  };
  for (const one of root.querySelectorAll('[data-without-script]')) one.hidden = true;
  for (const [ordinal, answer] of s.unsent) {
    fillForm(s.forms[ordinal], answer);
    s.forms[ordinal].dataset.state = 'unsent';
  }
  root.addEventListener('input', (event) => onAnswerChanged(s, event.target));
  root.addEventListener('submit', (event) => {
    event.preventDefault();
    event.stopPropagation(); // the Mini App would send the form, too
    s.isHandingIn ||= event.target === s.end;
    render(s);
    syncWithServer(s);
  });
  // A tap that came before this script.
  for (const field of root.querySelectorAll('fieldset input')) {
    const isChanged = field.name === 'text' ? field.value !== field.defaultValue : field.checked !== field.defaultChecked;
    if (isChanged && field.form.dataset.state !== 'unsent') onAnswerChanged(s, field);
  }
  return s;
}

function pollAttempt() {
  const root = document.querySelector('[data-attempt]');
  if (root !== (attempt?.root ?? null)) attempt = root && initAttempt(root);
  if (!attempt) return;
  render(attempt);
  syncWithServer(attempt);
}

document.addEventListener('part-shown', pollAttempt);
setInterval(pollAttempt, tickInterval);
pollAttempt();
