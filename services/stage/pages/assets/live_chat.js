// The chat of a live stream. Reads the numbered batches from the edge, tells the page's other scripts of each
// (`live-batch`), and sends the chat's forms without leaving the page. The player says where the edge is
// (`live-token`).
const maxMessages = 200;
const maxReactions = 30; // of one kind in one request
const language = () => document.documentElement.lang;
const pause = (ms) => new Promise((done) => { setTimeout(done, ms); });
const newIdempotencyKey = () => '10000000-1000-4000-8000-100000000000'.replace(/0/g, () => Math.floor(Math.random() * 16).toString(16));

// Returns the site's JSON. The form is sent again while no response comes; its key makes that harmless.
async function post(path, fields) {
  const options = { method: 'POST', body: new URLSearchParams([...fields, ['script', '1']]) };
  for (let attempt = 1; ; attempt += 1) {
    const response = await (window.miniApp ? window.miniApp.request(`/app${path}`, options) : fetch(path, options)).catch(() => null);
    if (response?.ok) return response.json();
    if (attempt === 4 || response?.status < 429) throw new Error(`no response from ${path}`);
    await pause(attempt * 1000);
  }
}

function formatTip({ amount, currency }) {
  const style = /^(RUB|UAH|USD|EUR)$/.test(currency) ? { style: 'currency', currency, currencyDisplay: 'narrowSymbol' } : null;
  const number = Number(amount).toLocaleString(language(), { ...style, minimumFractionDigits: style && amount % 1 ? 2 : 0, maximumFractionDigits: 9 });
  return style ? number : `${number} ${currency === 'XTR' ? '★' : currency}`;
}

// Only staff messages have `html`, which the server has escaped.
function showText(element, { html, text }) {
  if (html) element.innerHTML = html;
  else element.textContent = text;
}

// The list of messages, in the order of their numbers.
class MessageList {
  constructor(chat) {
    this.chat = chat;
    this.list = chat.querySelector('.chat-log ol');
    this.scroller = this.list.parentElement;
  }

  add(message) {
    const next = [...this.list.children].find((row) => Number(row.dataset.number) >= message.number);
    if (Number(next?.dataset.number) === message.number) return;
    const row = this.chat.querySelector('template').content.firstElementChild.cloneNode(true);
    row.dataset.number = message.number;
    row.classList.toggle('by-staff', message.is_staff);
    row.querySelector('b').textContent = message.name ?? this.chat.dataset.nameless.replace('#', message.speaker);
    const hasContact = !message.is_staff && (message.name || !message.tip); // a tip may be anonymous
    if (hasContact) row.querySelector('.chat-sender')?.setAttribute('href', `${this.chat.dataset.chat}/chat?sender=${message.number}`);
    row.querySelector('.chat-sum').textContent = message.tip ? formatTip(message.tip) : '';
    showText(row.querySelector('.chat-comment'), message);
    for (const button of row.querySelectorAll('button')) button.value = message.number;
    const height = this.list.offsetHeight;
    this.list.insertBefore(row, next ?? null);
    // The lines stand still for a reader who has scrolled back, and for a moderator who has unfolded a message.
    if (this.scroller.scrollTop < -8 || this.list.querySelector('details[open]')) this.scroller.scrollTop -= this.list.offsetHeight - height;
    if (this.list.children.length > maxMessages) this.list.firstElementChild.remove();
  }

  applyBatch(batch) {
    const sent = new Set(batch.messages.map(({ number }) => number));
    for (const row of [...this.list.children]) {
      const number = Number(row.dataset.number);
      if (batch.is_whole ? number <= batch.last && !sent.has(number) : batch.hidden.includes(number)) row.remove();
    }
    for (const message of batch.messages) this.add(message);
  }
}

// Batches reactions, and sends them less often as the audience grows.
class Reactions {
  constructor(chat) {
    this.chat = chat;
    this.buttons = [...chat.querySelectorAll('.chat-reactions button')];
    this.shown = {};
    this.unsent = {};
    this.viewers = 0;
    for (const button of this.buttons) button.addEventListener('click', () => this.react(button));
  }

  show(button, count) {
    if (count === this.shown[button.value]) return;
    if (count > this.shown[button.value] && !matchMedia('(prefers-reduced-motion: reduce)').matches) {
      button.firstElementChild.animate({ transform: ['none', 'scale(1.4)', 'none'] }, 300);
    }
    this.shown[button.value] = count;
    button.lastElementChild.textContent = count ? count.toLocaleString(language(), { notation: 'compact' }) : '';
  }

  applyBatch(batch) {
    this.viewers = batch.viewers;
    // The totals do not include the viewer's reactions that are still being sent.
    for (const button of this.buttons) this.show(button, Math.max(batch.reactions[button.value], this.isSending ? this.shown[button.value] ?? 0 : 0));
  }

  async react(button) {
    this.unsent[button.value] = (this.unsent[button.value] ?? 0) + 1;
    this.show(button, (this.shown[button.value] ?? 0) + 1);
    if (this.isSending) return;
    this.isSending = true;
    const gather = () => pause(Math.min(Math.max(1500, this.viewers * 10), 20_000));
    for (await gather(); Object.values(this.unsent).some(Boolean); await gather()) {
      const counts = Object.entries(this.unsent).map(([kind, count]) => [kind, Math.min(count, maxReactions)]);
      for (const [kind, count] of counts) this.unsent[kind] -= count;
      const csrf = this.chat.querySelector('[name=csrf]').value;
      await post(`${this.chat.dataset.chat}/reactions`, [...counts, ['idempotency_key', newIdempotencyKey()], ['csrf', csrf]]).catch(() => {});
    }
    this.isSending = false;
  }
}

class Chat {
  constructor(root) {
    this.root = root;
    this.log = new MessageList(root);
    this.reactions = new Reactions(root);
    this.next = 0;
    for (const one of root.querySelectorAll('[data-scripted], [data-unscripted]')) one.hidden = !one.hidden;
    root.querySelector('.chat-announce input').addEventListener('change', ({ target }) => {
      this.log.scroller.setAttribute('aria-live', target.checked ? 'polite' : 'off');
    });
    root.addEventListener('submit', (event) => {
      event.preventDefault();
      event.stopPropagation(); // the Mini App would send the form, too
      this.send(event.target, event.submitter);
    });
  }

  async send(form, pressed) {
    if (form.isBusy) return;
    const fields = new FormData(form);
    if (pressed?.name) fields.append(pressed.name, pressed.value);
    const { text, idempotency_key } = form.elements;
    form.isBusy = Boolean(text);
    const response = await post(new URL(form.action).pathname, fields).catch(() => ({ error: this.root.dataset.unsent }));
    form.isBusy = false;
    this.showError(response.error);
    form.querySelector('output')?.replaceChildren(response.error ? '' : this.root.dataset.saved);
    if (response.bans !== undefined) this.root.querySelector('[data-bans]').innerHTML = response.bans;
    if (!response.error && pressed?.name) this.log.scroller.focus({ preventScroll: true }); // the pressed button goes away
    if (pressed?.name === 'pin') pressed.closest('details').open = false;
    if (!response.message) return;
    if (response.message.number > (this.last ?? 0)) this.log.add(response.message); // else a batch has brought it, or hidden it
    this.log.scroller.scrollTop = 0;
    if (text.value.startsWith(fields.get('text'))) text.value = text.value.slice(fields.get('text').length);
    idempotency_key.value = newIdempotencyKey();
  }

  showError(sentence) {
    this.root.querySelector('.error')?.remove();
    if (!sentence) return;
    const line = Object.assign(document.createElement('p'), { className: 'error', textContent: sentence });
    line.setAttribute('role', 'alert');
    this.root.querySelector('.chat-composer').before(line);
  }

  showRule(name, isActive) {
    const line = this.root.querySelector(`[data-rule=${name}]`);
    if (line.hidden === isActive) line.hidden = !isActive;
    return line;
  }

  showPinned(message) {
    const box = this.root.querySelector('.chat-pinned');
    const text = box.querySelector('span');
    box.hidden = !message;
    if (!message || Number(text.dataset.number) === message.number) return;
    text.dataset.number = message.number;
    showText(text, message);
  }

  applyRules(rules) {
    if (JSON.stringify(rules) === this.rules) return;
    this.rules = JSON.stringify(rules);
    this.showRule('closed', !rules.is_open);
    this.showRule('questions', rules.is_questions_only);
    this.showRule('slow', rules.slow_mode_seconds > 0).lastElementChild.textContent = rules.slow_mode_seconds;
    this.root.querySelector('.chat-composer').hidden = !rules.is_open && !('host' in this.root.dataset);
    this.root.querySelector('.chat-reactions').hidden = !rules.is_open || 'banned' in this.root.dataset;
    const settings = this.root.querySelector('.chat-order form')?.elements; // a colleague may have changed the rules
    if (!settings) return;
    if (settings.slow_mode_seconds.querySelector(`[value="${rules.slow_mode_seconds}"]`)) settings.slow_mode_seconds.value = rules.slow_mode_seconds;
    settings.is_questions_only.checked = rules.is_questions_only;
  }

  // Asks for one batch after the other, as long as the page has a token. A response reaches up to the newest batch.
  async poll() {
    if (this.isPolling) return;
    this.isPolling = true;
    const base = () => this.root.isConnected && this.root.closest('[data-live]').dataset.base;
    for (let failures = 0; base();) {
      const controller = new AbortController();
      const limit = setTimeout(() => controller.abort(), 15_000); // a network that has changed never responds
      const from = base();
      const response = await fetch(`${from}batch/${this.next}`, { signal: controller.signal }).catch(() => null);
      const batch = response?.ok && await response.json().catch(() => null);
      clearTimeout(limit);
      failures = batch ? 0 : failures + 1;
      this.showRule('lost', failures >= 3);
      if (response?.status === 403) document.dispatchEvent(new CustomEvent('live-refused', { detail: { base: from } }));
      if (response?.status === 404) this.next = 0;
      if (batch) this.applyBatch(batch);
      else await pause(Math.min(failures, 5) * (500 + Math.random() * 500));
    }
    this.showRule('lost', false);
    this.isPolling = false;
  }

  applyBatch(batch) {
    this.next = batch.n + 1;
    this.last = batch.last;
    this.log.applyBatch(batch);
    this.reactions.applyBatch(batch);
    this.applyRules(batch.rules);
    this.showPinned(batch.pinned);
    const viewers = this.root.querySelector('[data-viewers]');
    viewers.hidden = batch.state === 'ended';
    viewers.lastElementChild.textContent = batch.viewers.toLocaleString(language());
    if (this.root.isConnected) document.dispatchEvent(new CustomEvent('live-batch', { detail: batch }));
  }
}

let current = null;
function start() {
  const root = document.querySelector('[data-live] [data-chat]');
  if (!root) return;
  if (current?.root !== root) current = new Chat(root);
  current.poll();
}
document.addEventListener('part-shown', start);
document.addEventListener('live-token', () => queueMicrotask(start));
start();
