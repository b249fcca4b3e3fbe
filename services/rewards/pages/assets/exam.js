// An open attempt: saves each answer as it is given, and shows the time that the server says is left. An answer stays
// in localStorage until the server has confirmed it, so a reload or a dead browser loses none. Requests go one at a
// time, and each answer has a version, so a late or repeated request never brings an older answer back.
const tickInterval = 250; // ms
const retryAfter = 1_000;
const clockSyncInterval = 15_000;
const requestTimeout = 8_000;

const app = window.miniApp;
let attempt = null; // see initAttempt()

// ---- Answers that the server has not confirmed: ordinal -> { selected_options, text, version } ----

function loadUnsent(path) {
  try {
    return new Map(JSON.parse(localStorage.getItem(path) ?? '[]'));
  } catch {
    return new Map(); // without localStorage the answers are kept only in memory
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

const msLeft = (exam) => Math.max(0, exam.endsAt - performance.now());

function render(exam) {
  const setText = (selector, text) => {
    const node = exam.root.querySelector(selector);
    if (node.textContent !== text) node.textContent = text;
  };
  const seconds = Math.ceil(msLeft(exam) / 1000);
  setText('[role=timer]', `${Math.floor(seconds / 60)}:${String(seconds % 60).padStart(2, '0')}`);
  const answered = exam.forms.map(readAnswer).filter(({ selected_options, text }) => selected_options.length > 0 || text.trim()).length;
  setText('[data-answered]', String(answered));
  const gaps = exam.end.elements.with_gaps;
  gaps.disabled = answered === exam.forms.length;
  gaps.parentElement.hidden = gaps.disabled;
  exam.end.querySelector('button').disabled = exam.isSubmitting;
  for (const form of exam.forms) form.querySelector('fieldset').disabled = seconds === 0 || exam.isSubmitting;
  const notes = { back: exam.hasTimeBack, soon: seconds <= 60, [exam.problems]: true };
  for (const note of exam.root.querySelectorAll('[data-note]')) note.hidden = !notes[note.dataset.note];
}

// ---- The server ----

// Returns the server's JSON. Returns null after a failure, and names the note that the student should read in
// `exam.problems`.
async function post(exam, action, fields = {}) {
  const abort = new AbortController();
  const timer = setTimeout(() => abort.abort(), requestTimeout);
  const options = {
    method: 'POST',
    body: new URLSearchParams({ csrf: exam.end.elements.csrf.value, ...fields }),
    headers: { Accept: 'application/json' },
    redirect: 'manual',
    signal: abort.signal,
  };
  try {
    const response = await (app ? app.request(`/app${exam.path}/${action}`, options) : fetch(`${exam.path}/${action}`, options));
    if (response.ok) return await response.json();
    exam.problems = response.status >= 500 || response.status === 429 ? 'offline' : 'refused';
  } catch {
    exam.problems = 'offline';
  } finally {
    clearTimeout(timer);
  }
  return null;
}

async function sendAnswer(exam, ordinal, answer) {
  const form = exam.forms[ordinal];
  const fields = { ordinal, version: answer.version, text: answer.text };
  for (const index of answer.selected_options) fields[`picked_${index}`] = 'on';
  const reply = await post(exam, 'answers', fields);
  if (reply?.is_open && exam.unsent.get(ordinal) === answer) { // else the student has changed the answer meanwhile
    exam.unsent.delete(ordinal);
    saveUnsent(exam);
    form.dataset.state = reply.state;
    form.dataset.stored = reply.version;
    form.querySelector('.if-unclear').textContent = reply.clarification;
    if (reply.was_superseded) fillForm(form, reply); // another device has given a newer answer
  }
  return reply;
}

// The server has not submitted the exam, because it has a question about an answer, perhaps one from another device.
function askAboutAnswer(exam, { ordinal, text, clarification }) {
  const form = exam.forms[ordinal];
  exam.isSubmitting = false;
  render(exam);
  form.dataset.state = 'unclear';
  form.querySelector('.if-unclear').textContent = clarification;
  form.elements.text.value = text;
  form.elements.text.focus();
}

function showResult(exam) {
  exam.isOver = true;
  exam.unsent.clear();
  saveUnsent(exam);
  if (app) app.show(exam.root.dataset.page);
  else window.location.replace(exam.root.dataset.page);
}

// Makes the one request that is due, if any. The exam is submitted only when all answers are saved, and for lack of
// time only when the server has just said so: an outage may have added time.
async function syncWithServer(exam) {
  if (exam.isBusy || exam.isOver || performance.now() < exam.notBefore) return;
  const [first] = exam.unsent;
  if (!first && !exam.isSubmitting && !exam.problems && msLeft(exam) > 0 && Math.abs(Date.now() - exam.lastReplyAt) < clockSyncInterval) return;
  exam.isBusy = true;
  let reply = await (first ? sendAnswer(exam, ...first) : post(exam, 'clock'));
  if (reply?.is_open && exam.unsent.size === 0 && (exam.isSubmitting || reply.remaining_ms === 0)) reply = await post(exam, 'submit');
  exam.isBusy = false;
  if (!exam.root.isConnected) return;
  if (!reply) exam.notBefore = performance.now() + retryAfter * (0.5 + Math.random() / 2);
  else if (!reply.is_open) showResult(exam);
  else {
    Object.assign(exam, { problems: '', lastReplyAt: Date.now(), endsAt: performance.now() + reply.remaining_ms, hasTimeBack: reply.has_time_back });
    if (reply.unclear) askAboutAnswer(exam, reply.unclear);
    if (exam.unsent.size > 1) syncWithServer(exam);
  }
  render(exam);
}

// ---- What the student does ----

function onAnswerChanged(exam, field) {
  const ordinal = exam.forms.indexOf(field.form);
  if (ordinal < 0) return;
  // The server's time of the tap, so that the later of two devices wins.
  const now = Number(exam.root.dataset.now) + Math.max(0, Date.now() - exam.begunAt);
  const version = Math.max(now, Number(field.form.dataset.stored) + 1, (exam.unsent.get(ordinal)?.version ?? 0) + 1);
  exam.unsent.set(ordinal, { ...readAnswer(field.form), version });
  saveUnsent(exam);
  field.form.dataset.state = 'unsent';
  render(exam);
  if (field.name !== 'text') syncWithServer(exam); // typed keys wait for the next timer tick, and are saved together
}

function initAttempt(root) {
  const path = root.dataset.attempt;
  const exam = {
    root,
    path,
    forms: [...root.querySelectorAll('.exam-question')],
    end: root.querySelector('.exam-end'),
    unsent: loadUnsent(path),
    begunAt: Date.now(),
    lastReplyAt: 0, // so the clock is asked at once: the page may have loaded slowly
    endsAt: performance.now() + Number(root.dataset.left),
    hasTimeBack: !root.querySelector('[data-note=back]').hidden,
    notBefore: 0,
    problems: '',
    isBusy: false,
    isSubmitting: false,
    isOver: false,
  };
  for (const one of root.querySelectorAll('[data-without-script]')) one.hidden = true;
  for (const [ordinal, answer] of exam.unsent) {
    fillForm(exam.forms[ordinal], answer);
    exam.forms[ordinal].dataset.state = 'unsent';
  }
  root.addEventListener('input', (event) => onAnswerChanged(exam, event.target));
  root.addEventListener('submit', (event) => {
    event.preventDefault();
    event.stopPropagation(); // the Mini App would send the form, too
    exam.isSubmitting ||= event.target === exam.end;
    render(exam);
    syncWithServer(exam);
  });
  // Saves answers that were given before this script had loaded.
  for (const field of root.querySelectorAll('fieldset input')) {
    const isChanged = field.name === 'text' ? field.value !== field.defaultValue : field.checked !== field.defaultChecked;
    if (isChanged && field.form.dataset.state !== 'unsent') onAnswerChanged(exam, field);
  }
  return exam;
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
