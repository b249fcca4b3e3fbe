// The chat of a live stream. Reads the numbered batches from the edge, tells the page's other scripts of each (`live-batch`),
// and sends the chat's forms without leaving the page. The player says where the edge is (`live-token`).
const keptMessages = 200;
const mostTaps = 30; // of one kind in one request
const language = () => document.documentElement.lang;
const pause = (ms) => new Promise((done) => { setTimeout(done, ms); });
const newKey = () => '10000000-1000-4000-8000-100000000000'.replace(/0/g, () => Math.floor(Math.random() * 16).toString(16));

// Returns the site's JSON. The form is sent again while no answer comes; its key makes that harmless.
async function post(path, fields) {
  const options = { method: 'POST', body: new URLSearchParams([...fields, ['script', '1']]) };
  for (let tries = 1; ; tries += 1) {
    const answer = await (window.miniApp ? window.miniApp.request(`/app${path}`, options) : fetch(path, options)).catch(() => null);
    if (answer?.ok) return answer.json();
    if (tries === 4 || answer?.status < 429) throw new Error(`no answer from ${path}`);
    await pause(tries * 1000);
  }
}

function shownThanks({ amount, currency }) {
  const style = /^(RUB|UAH|USD|EUR)$/.test(currency) ? { style: 'currency', currency, currencyDisplay: 'narrowSymbol' } : null;
  const number = Number(amount).toLocaleString(language(), { ...style, minimumFractionDigits: style && amount % 1 ? 2 : 0, maximumFractionDigits: 9 });
  return style ? number : `${number} ${currency === 'XTR' ? '★' : currency}`;
}

// The list of messages, in the order of their numbers.
class Log {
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
    row.querySelector('.chat-sum').textContent = message.thanks ? shownThanks(message.thanks) : '';
    row.querySelector('.chat-words').textContent = message.text;
    for (const button of row.querySelectorAll('button')) button.value = message.number;
    const height = this.list.offsetHeight;
    this.list.insertBefore(row, next ?? null);
    // The lines stand still for a reader who has scrolled back, and for a moderator who has unfolded a message.
    if (this.scroller.scrollTop < -8 || this.list.querySelector('details[open]')) this.scroller.scrollTop -= this.list.offsetHeight - height;
    if (this.list.children.length > keptMessages) this.list.firstElementChild.remove();
  }

  take(batch) {
    const sent = new Set(batch.messages.map(({ number }) => number));
    for (const row of [...this.list.children]) {
      const number = Number(row.dataset.number);
      if (batch.is_whole ? number <= batch.last && !sent.has(number) : batch.hidden.includes(number)) row.remove();
    }
    for (const message of batch.messages) this.add(message);
  }
}

// Gathers taps, and sends them the more seldom the more people watch.
class Reactions {
  constructor(chat) {
    this.chat = chat;
    this.buttons = [...chat.querySelectorAll('.chat-taps button')];
    this.shown = {};
    this.unsent = {};
    this.viewers = 0;
    for (const button of this.buttons) button.addEventListener('click', () => this.tap(button));
  }

  show(button, count) {
    if (count === this.shown[button.value]) return;
    if (count > this.shown[button.value] && !matchMedia('(prefers-reduced-motion: reduce)').matches) {
      button.firstElementChild.animate({ transform: ['none', 'scale(1.4)', 'none'] }, 300);
    }
    this.shown[button.value] = count;
    button.lastElementChild.textContent = count ? count.toLocaleString(language(), { notation: 'compact' }) : '';
  }

  take(batch) {
    this.viewers = batch.viewers;
    // While own taps are on their way, the sums lack them.
    for (const button of this.buttons) this.show(button, Math.max(batch.reactions[button.value], this.isSending ? this.shown[button.value] ?? 0 : 0));
  }

  async tap(button) {
    this.unsent[button.value] = (this.unsent[button.value] ?? 0) + 1;
    this.show(button, (this.shown[button.value] ?? 0) + 1);
    if (this.isSending) return;
    this.isSending = true;
    const gather = () => pause(Math.min(Math.max(1500, this.viewers * 10), 20_000));
    for (await gather(); Object.values(this.unsent).some(Boolean); await gather()) {
      const counts = Object.entries(this.unsent).map(([kind, count]) => [kind, Math.min(count, mostTaps)]);
      for (const [kind, count] of counts) this.unsent[kind] -= count;
      const csrf = this.chat.querySelector('[name=csrf]').value;
      await post(`${this.chat.dataset.chat}/reactions`, [...counts, ['once', newKey()], ['csrf', csrf]]).catch(() => {});
    }
    this.isSending = false;
  }
}

class Chat {
  constructor(root) {
    this.root = root;
    this.log = new Log(root);
    this.reactions = new Reactions(root);
    this.next = 0;
    for (const one of root.querySelectorAll('[data-scripted], [data-unscripted]')) one.hidden = !one.hidden;
    root.querySelector('.chat-aloud input').addEventListener('change', ({ target }) => {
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
    const { text, once } = form.elements;
    form.isBusy = Boolean(text);
    const answer = await post(new URL(form.action).pathname, fields).catch(() => ({ error: this.root.dataset.unsent }));
    form.isBusy = false;
    this.showError(answer.error);
    form.querySelector('output')?.replaceChildren(answer.error ? '' : this.root.dataset.saved);
    if (answer.bans !== undefined) this.root.querySelector('[data-bans]').innerHTML = answer.bans;
    if (!answer.error && pressed?.name) this.log.scroller.focus({ preventScroll: true }); // the pressed button goes away
    if (!answer.message) return;
    if (answer.message.number > (this.last ?? 0)) this.log.add(answer.message); // else a batch has brought it, or hidden it
    this.log.scroller.scrollTop = 0;
    if (text.value.startsWith(fields.get('text'))) text.value = text.value.slice(fields.get('text').length);
    once.value = newKey();
  }

  showError(sentence) {
    this.root.querySelector('.error')?.remove();
    if (!sentence) return;
    const line = Object.assign(document.createElement('p'), { className: 'error', textContent: sentence });
    line.setAttribute('role', 'alert');
    this.root.querySelector('.chat-say').before(line);
  }

  showRule(name, holds) {
    const line = this.root.querySelector(`[data-rule=${name}]`);
    if (line.hidden === holds) line.hidden = !holds;
    return line;
  }

  takeRules(rules) {
    if (JSON.stringify(rules) === this.rules) return;
    this.rules = JSON.stringify(rules);
    this.showRule('closed', !rules.is_open);
    this.showRule('questions', rules.is_questions_only);
    this.showRule('slow', rules.slow_seconds > 0).lastElementChild.textContent = rules.slow_seconds;
    this.root.querySelector('.chat-say').hidden = !rules.is_open && !('host' in this.root.dataset);
    this.root.querySelector('.chat-taps').hidden = !rules.is_open || 'banned' in this.root.dataset;
    const order = this.root.querySelector('.chat-order form')?.elements; // a colleague may have changed the rules
    if (!order) return;
    if (order.slow_seconds.querySelector(`[value="${rules.slow_seconds}"]`)) order.slow_seconds.value = rules.slow_seconds;
    order.is_questions_only.checked = rules.is_questions_only;
  }

  // Asks for one batch after the other, as long as the page has a token. An answer reaches up to the newest batch.
  async follow() {
    if (this.isFollowing) return;
    this.isFollowing = true;
    const base = () => this.root.isConnected && this.root.closest('[data-live]').dataset.base;
    for (let failures = 0; base();) {
      const asked = new AbortController();
      const limit = setTimeout(() => asked.abort(), 15_000); // a network that has changed never answers
      const from = base();
      const answer = await fetch(`${from}batch/${this.next}`, { signal: asked.signal }).catch(() => null);
      const batch = answer?.ok && await answer.json().catch(() => null);
      clearTimeout(limit);
      failures = batch ? 0 : failures + 1;
      this.showRule('lost', failures >= 3);
      if (answer?.status === 403) document.dispatchEvent(new CustomEvent('live-refused', { detail: { base: from } }));
      if (answer?.status === 404) this.next = 0;
      if (batch) this.take(batch);
      else await pause(Math.min(failures, 5) * (500 + Math.random() * 500));
    }
    this.showRule('lost', false);
    this.isFollowing = false;
  }

  take(batch) {
    this.next = batch.n + 1;
    this.last = batch.last;
    this.log.take(batch);
    this.reactions.take(batch);
    this.takeRules(batch.rules);
    const viewers = this.root.querySelector('[data-viewers]');
    viewers.hidden = batch.state === 'over';
    viewers.lastElementChild.textContent = batch.viewers.toLocaleString(language());
    if (this.root.isConnected) document.dispatchEvent(new CustomEvent('live-batch', { detail: batch }));
  }
}

let current = null;
function start() {
  const root = document.querySelector('[data-live] [data-chat]');
  if (!root) return;
  if (current?.root !== root) current = new Chat(root);
  current.follow();
}
document.addEventListener('part-shown', start);
document.addEventListener('live-token', () => queueMicrotask(start));
start();
