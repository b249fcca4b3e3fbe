// A student's phone: the chat with a bot, the Mini Apps it opens, and channels. Everything goes through the control API.
import { runAction, byId, call, element, initialLanguage, setCurrentStudent, currentStudent, replace, showToast, translate } from './helpers.js';

const texts = {
  ru: {
    title: 'Телефон', subtitle: 'Здесь вы пишете боту от имени ученика: Telegram ненастоящий.', lessons: 'Уроки',
    person: 'Кто вы', bot: 'С каким ботом', client: 'Приложение', write: 'Сообщение', send: 'Отправить', commands: 'Команды', start: 'Начать',
    block: 'Заблокировать', unblock: 'Разблокировать', blocked: 'заблокирован', edited: 'изменено',
    photo: 'Фото',
    contact: (bot) => `Отправить боту «${bot}» ваш номер телефона?`, phone: (number) => `Номер телефона: +${number}`,
    authors: 'Авторы', copied: 'Скопировано', yes: 'Отправить', no: 'Отмена', ok: 'Понятно', close: 'Закрыть', back: 'Назад', app: 'Открыть',
    pay: (stars) => `Заплатить ⭐ ${stars}`, paid: 'Оплачено', late: 'Бот не ответил, и ничего не оплачено.',
    receipt: (stars) => `Оплачено: ⭐ ${stars}`, refund: (stars) => `Возвращено: ⭐ ${stars}`,
    gift: (stars) => `Вам подарок за ⭐ ${stars}`,
    chats: 'Чаты', newChat: 'Новый канал', newChatHint: 'Бот сразу станет его администратором.', chatTitle: 'Название', chatKind: 'Вид',
    closedChannel: 'Закрытый канал', publicChannel: 'Открытый канал', closedGroup: 'Закрытая группа', create: 'Создать',
    addBot: 'Добавить бота', removeBot: 'Убрать бота', leave: 'Выйти', subscribe: 'Подписаться', request: 'Подать заявку', poster: 'Афиша',
    requested: 'Заявка отправлена и ждёт ответа.', outside: 'Посты видят только участники.', noPosts: 'Постов пока нет.',
    expired: 'Ссылка больше не действует.', renamed: (title) => `Новое название: «${title}»`, joined: (name) => `${name} теперь в группе`,
    actions: { typing: 'печатает…', upload_photo: 'отправляет фото…', upload_document: 'отправляет файл…' },
  },
  en: {
    title: 'Phone', subtitle: 'Chat with a bot as a student. Telegram is simulated.', lessons: 'Lessons',
    person: 'Signed in as', bot: 'Chat with', client: 'Client', write: 'Message', send: 'Send', commands: 'Commands', start: 'Start',
    block: 'Block', unblock: 'Unblock', blocked: 'blocked', edited: 'edited',
    photo: 'Photo',
    contact: (bot) => `Share your phone number with “${bot}”?`, phone: (number) => `Phone number: +${number}`,
    authors: 'Authors', copied: 'Copied', yes: 'Share', no: 'Cancel', ok: 'OK', close: 'Close', back: 'Back', app: 'Open',
    pay: (stars) => `Pay ⭐ ${stars}`, paid: 'Paid', late: 'The bot did not respond. You were not charged.',
    receipt: (stars) => `Paid: ⭐ ${stars}`, refund: (stars) => `Refunded: ⭐ ${stars}`,
    gift: (stars) => `A gift for you, worth ⭐ ${stars}`,
    chats: 'Chats', newChat: 'New channel', newChatHint: 'The bot is added as an administrator.', chatTitle: 'Title', chatKind: 'Type',
    closedChannel: 'Private channel', publicChannel: 'Public channel', closedGroup: 'Private group', create: 'Create',
    addBot: 'Add the bot', removeBot: 'Remove the bot', leave: 'Leave', subscribe: 'Join', request: 'Request to join', poster: 'Poster',
    requested: 'Your request is awaiting approval.', outside: 'Only members see the posts.', noPosts: 'No posts yet.',
    expired: 'This link has expired.', renamed: (title) => `New title: “${title}”`, joined: (name) => `${name} joined the group`,
    actions: { typing: 'typing…', upload_photo: 'sending a photo…', upload_document: 'sending a file…' },
  },
};

// `chat` is the open channel or group; 0: the chat with the bot.
const state = { language: initialLanguage, user: 0, bot: 0, chat: 0, view: null, pressed: null, start: '' };
const offset = 6_000_000_000; // a person's Telegram ID is their Stepik ID plus this
const t = (key) => texts[state.language][key];
const chatTarget = () => ({ user: state.user, bot: state.bot, ...(state.chat && { chat: state.chat }) });

// ---- Confirmation and alert dialogs ----

function ask(text, no = null, yes = t('ok')) {
  const box = byId('ask');
  byId('ask-text').textContent = text;
  byId('ask-no').textContent = no ?? '';
  byId('ask-no').hidden = no === null;
  byId('ask-yes').textContent = yes;
  box.returnValue = 'no';
  box.showModal();
  return new Promise((answered) => {
    box.addEventListener('close', () => answered(box.returnValue === 'yes'), { once: true });
  });
}

// ---- Text ----

const tags = { bold: 'b', italic: 'i', underline: 'u', strikethrough: 's', code: 'code', pre: 'pre', blockquote: 'blockquote',
  expandable_blockquote: 'blockquote' };

function renderEntity(entity, text, inside) {
  const link = { text_link: entity.url, url: text, email: `mailto:${text}` }[entity.type];
  if (link) return element('a', { href: link, target: '_blank', rel: 'noopener' }, ...inside);
  if (entity.type === 'bot_command') return element('button', { type: 'button', class: 'command', click: () => send(text) }, text);
  if (entity.type === 'spoiler') return element('span', { class: 'spoiler', tabindex: 0 }, ...inside);
  return element(tags[entity.type] ?? 'span', {}, ...inside);
}

// Offsets count UTF-16 units, as strings do here. `entities` come outer ones first.
function renderText(text, entities = [], from = 0, to = text.length) {
  const out = [];
  let at = from;
  entities.forEach((entity, i) => {
    if (entity.offset < at || entity.offset >= to) return; // inside of the one before, or beyond
    const end = entity.offset + entity.length;
    out.push(text.slice(at, entity.offset));
    out.push(renderEntity(entity, text.slice(entity.offset, end), renderText(text, entities.slice(i + 1), entity.offset, end)));
    at = end;
  });
  out.push(text.slice(at, to));
  return out;
}

// ---- The chat ----

async function send(text) {
  await runAction(async () => {
    byId('commands').hidden = true;
    await call('POST', 'telegram/send', { ...chatTarget(), text });
  });
}

// The status that Telegram returns to a page that has opened an invoice: "paid", "cancelled" or "failed".
async function pay(slug) {
  const invoice = await call('GET', `telegram/invoices/${slug}`);
  if (!await ask(`${invoice.title}. ${invoice.description}`, t('no'), t('pay')(invoice.stars))) return 'cancelled';
  let checkout = await call('POST', 'telegram/pay', { user: state.user, invoice: slug });
  for (const end = Date.now() + 10_000; checkout.state === 'pending' && Date.now() < end;) {
    await new Promise((later) => { setTimeout(later, 200); });
    checkout = await call('GET', `telegram/checkouts/${checkout.checkout}`);
  }
  if (checkout.state === 'paid') {
    showToast(t('paid'));
    return 'paid';
  }
  await ask(checkout.error || t('late'));
  return 'failed';
}

function follow(url) {
  const invoice = /^(?:https:\/\/)?t\.me\/\$(\w+)$/.exec(url.replace(location.origin, 't.me'));
  if (invoice) {
    runAction(() => pay(invoice[1]));
    return;
  }
  const invitation = /^(?:https:\/\/)?t\.me\/(\+\w+)$/.exec(url.replace(location.origin, 't.me'));
  if (invitation) {
    runAction(() => openLink(invitation[1]));
    return;
  }
  // A link to a bot of the sandbox stays in this phone.
  const start = /^(?:https:\/\/)?t\.me\/([A-Za-z0-9_]+)(?:\?start=([A-Za-z0-9_-]*))?$/.exec(url.replace(location.origin, 't.me'));
  const bot = start && [...byId('bot').options].find((o) => o.dataset.username === start[1]);
  if (!bot) {
    window.open(url, '_blank', 'noopener');
    return;
  }
  byId('bot').value = bot.value;
  choose();
  if (start[2]) send(`/start ${start[2]}`);
}

async function press(message, row, column) {
  await runAction(async () => {
    const done = await call('POST', 'telegram/press', { ...chatTarget(), message, row, column });
    if (done.action === 'web_app') openApp(done.url, done.init_data);
    else if (done.invoice) await pay(done.invoice);
    else if (done.action === 'copy_text') {
      await navigator.clipboard?.writeText(done.text);
      showToast(t('copied'));
    } else if (done.url) follow(done.url);
    else {
      const pressed = { id: done.press, button: `${message}.${row}.${column}` };
      state.pressed = pressed;
      show();
      setTimeout(() => { // real apps time out, too
        if (state.pressed === pressed) state.pressed = null;
        show();
      }, 15_000);
    }
  });
}

function buttonsOf(message) {
  return (message.reply_markup?.inline_keyboard ?? []).map((row, r) => element('div', { class: 'keys' },
    ...row.map((button, c) => {
      const name = `${message.message_id}.${r}.${c}`;
      return element('button', {
        type: 'button', class: button.style ?? '', 'data-focus': name, 'aria-busy': String(state.pressed?.button === name),
        click: () => (state.chat && button.url ? follow(button.url) : press(message.message_id, r, c)), // also for users who have not joined
      }, button.web_app ? `${button.text} ▣` : button.url ? `${button.text} ↗` : button.text);
    })));
}

function bubble(message) {
  const time = new Intl.DateTimeFormat(state.language, { timeStyle: 'short', hour12: false });
  const photo = message.photo?.at(-1);
  const file = (id) => `/control/telegram/files/${id}`;
  const inside = [];
  if (photo) inside.push(element('img', { src: file(photo.file_id), width: photo.width, height: photo.height, alt: message.caption ?? t('photo') }));
  const preview = message.link_preview_options;
  const poster = preview && element('img', { src: preview.url, alt: t('poster'), class: 'poster' });
  if (preview?.show_above_text) inside.push(poster);
  if (message.new_chat_title) inside.push(t('renamed')(message.new_chat_title));
  if (message.new_chat_members) inside.push(t('joined')(message.new_chat_members[0].first_name));
  if (message.document) inside.push(element('a', { href: file(message.document.file_id), download: message.document.file_name }, `⤓ ${message.document.file_name}\n`));
  if (message.invoice) inside.push(element('strong', {}, message.invoice.title), `\n${message.invoice.description}`);
  if (message.successful_payment) inside.push(t('receipt')(message.successful_payment.total_amount));
  if (message.refunded_payment) inside.push(t('refund')(message.refunded_payment.total_amount));
  if (message.gift) {
    const { gift: { sticker, star_count: stars }, text, entities } = message.gift;
    inside.push(element('div', { class: 'gift' }, element('img', { src: file(sticker.thumbnail.file_id), width: 128, height: 128, alt: sticker.emoji }),
      element('strong', {}, t('gift')(stars)), element('span', {}, ...renderText(text, entities))));
  }
  if (message.contact) inside.push(t('phone')(message.contact.phone_number));
  inside.push(...renderText(message.text ?? message.caption ?? '', message.entities ?? message.caption_entities));
  if (preview && !preview.show_above_text) inside.push(poster);
  inside.push(element('span', { class: 'quiet' }, (message.edit_date ? `${t('edited')} ` : '')
    + time.format(new Date((message.edit_date ?? message.date) * 1000))));
  return element('div', { class: message.from?.id === state.user ? 'said mine' : 'said' },
    element('div', { class: 'bubble' }, ...inside), ...buttonsOf(message));
}

function showKeyboard({ keyboard, bot }) {
  const box = byId('keyboard');
  box.hidden = !keyboard;
  replace(box, (keyboard?.rows ?? []).map((row) => element('div', { class: 'keys' }, ...row.map((key) => element('button', {
    type: 'button', 'data-focus': key.text,
    click: () => runAction(async () => {
      if (!key.request_contact) await send(key.text);
      else if (await ask(t('contact')(bot.first_name), t('no'), t('yes'))) await call('POST', 'telegram/contact', chatTarget());
    }),
  }, key.text)))), JSON.stringify([keyboard, state.language]));
}

function showCommands({ commands }) {
  const pick = (command) => {
    byId('composer').reset(); // the "/" that asked for the list
    send(`/${command}`);
  };
  replace(byId('commands'), commands.map((c) => element('li', {}, element('button', { type: 'button', click: () => pick(c.command) },
    element('strong', {}, `/${c.command}`), element('span', { class: 'quiet' }, c.description)))), JSON.stringify(commands));
}

// The bot's callback answer: a toast or an alert.
function showAnswer({ press: answer }) {
  if (!answer?.answered_at || state.pressed?.id !== answer.press) return;
  state.pressed = null;
  if (answer.url) follow(answer.url);
  else if (answer.text && answer.alert) ask(answer.text);
  else if (answer.text) showToast(answer.text);
}

// `note` is shown instead of an empty list.
function showMessages(view, note) {
  const list = byId('messages');
  const isAtEnd = list.scrollHeight - list.scrollTop - list.clientHeight < 80;
  replace(list, view.messages.length === 0 ? [element('p', { class: 'note' }, note)] : view.messages.map(bubble),
    JSON.stringify([state.language, state.user, view.bot, note, view.messages, state.pressed]));
  if (isAtEnd) list.scrollTop = list.scrollHeight;
}

function show() {
  const { view } = state;
  if (!view) return;
  showAnswer(view);
  showChats(view);
  if (state.chat) showChannel(view);
  else showBot(view);
}

function showBot(view) {
  const isBlocked = view.bot_status === 'kicked';
  const isNew = view.messages.length === 0 || Boolean(state.start);
  byId('bot-name').textContent = view.bot.first_name;
  byId('bot-state').textContent = isBlocked ? t('blocked') : view.action ? t('actions')[view.action] ?? '…' : `@${view.bot.username}`;
  byId('block').textContent = isBlocked ? t('unblock') : t('block');
  byId('block').hidden = isNew;
  byId('membership').hidden = true;
  byId('subscribe').hidden = true;
  showMessages(view, view.description || `@${view.bot.username}`);
  showKeyboard(view);
  showCommands(view);
  const app = view.menu_button.type === 'web_app' ? view.menu_button : null;
  const menu = byId('menu');
  menu.textContent = app ? app.text : '/';
  menu.setAttribute('aria-label', app ? `${t('app')}: ${app.text}` : t('commands'));
  menu.hidden = !app && view.commands.length === 0;
  byId('composer').hidden = isBlocked || isNew;
  if (isBlocked || isNew) {
    byId('commands').hidden = true;
    byId('keyboard').hidden = true;
  }
  const begin = byId('begin');
  begin.hidden = !isBlocked && !isNew;
  begin.textContent = isBlocked ? t('unblock') : t('start');
}

// ---- Channels and groups ----

const permissions = ['post_messages', 'edit_messages', 'delete_messages', 'invite_users', 'restrict_members'];
const setMember = (who, status, more = {}) => call('PUT', `telegram/chats/${state.chat}/members/${who}`, { status, by: state.user, ...more });
const addBot = () => setMember(state.bot, 'administrator', { permissions });
const membershipIn = (view) => view.chats.find((c) => c.id === view.chat.id) ?? { status: 'left' };

function openChat(id) {
  state.chat = id;
  state.view = null;
  watch();
}

// `link` is what follows t.me/: "+secret", or the name of a public channel.
async function openLink(link) {
  const chat = await call('GET', `telegram/join?link=${encodeURIComponent(link)}`);
  const { chats } = await call('GET', `telegram/chat?user=${state.user}&bot=${state.bot}`);
  if (link.startsWith('+') && !chats.some((c) => c.id === chat.id && c.status === 'member')) {
    if (!await ask(chat.title, t('no'), t(chat.creates_join_request ? 'request' : 'subscribe'))) return;
    if ((await call('POST', 'telegram/join', { user: state.user, link })).outcome === 'expired') {
      await ask(t('expired'));
      return;
    }
  }
  openChat(chat.id);
}

function askForNewChat(kind = 'channel') {
  const form = byId('new-chat').querySelector('form');
  form.reset();
  form.elements.kind.value = kind;
  byId('new-chat').showModal();
}

function showChats({ chats, bot }) {
  const entry = (id, title) => element('button', {
    type: 'button', 'data-focus': id, 'aria-current': String(id === state.chat), click: () => openChat(id) }, title);
  byId('chats').setAttribute('aria-label', t('chats'));
  replace(byId('chats'), [entry(0, `@${bot.username}`), ...chats.map((c) => entry(c.id, c.title)),
    element('button', { type: 'button', 'data-focus': 'new', click: () => askForNewChat() }, `+ ${t('newChat')}`)],
  JSON.stringify([state.language, state.chat, bot, chats]));
}

function showChannel(view) {
  const { chat } = view;
  const { status, has_bot: hasBot } = membershipIn(view);
  const isInside = ['creator', 'administrator', 'member'].includes(status);
  byId('bot-name').textContent = chat.title;
  byId('bot-state').textContent = chat.username ? `@${chat.username}` : t(chat.type === 'channel' ? 'closedChannel' : 'closedGroup');
  showMessages(view, t(status === 'requested' ? 'requested' : isInside || chat.username ? 'noPosts' : 'outside'));
  for (const id of ['block', 'begin', 'menu', 'keyboard', 'commands']) byId(id).hidden = true;
  byId('membership').textContent = t(status !== 'creator' ? 'leave' : hasBot ? 'removeBot' : 'addBot');
  byId('membership').hidden = !isInside;
  byId('subscribe').hidden = status !== 'left' || !chat.username;
  byId('composer').hidden = chat.type === 'channel' ? status !== 'creator' : !isInside;
}

byId('membership').addEventListener('click', () => runAction(() => {
  const { status, has_bot: hasBot } = membershipIn(state.view);
  if (status !== 'creator') return setMember(state.user, 'left');
  return hasBot ? setMember(state.bot, 'kicked') : addBot();
}));
byId('subscribe').addEventListener('click', () => runAction(() => call('POST', 'telegram/join', { user: state.user, link: state.view.chat.username })));
byId('new-chat').querySelector('[name=cancel]').addEventListener('click', () => byId('new-chat').close());
byId('new-chat').addEventListener('submit', (e) => {
  e.preventDefault();
  const { title, kind } = Object.fromEntries(new FormData(e.target));
  byId('new-chat').close();
  runAction(async () => {
    const which = kind === 'public' ? { username: `channel_${Date.now().toString(36)}` } : { kind };
    openChat((await call('POST', 'telegram/chats', { user: state.user, title, ...which })).id);
    await addBot();
  });
});

// ---- Mini Apps, in a frame as Telegram Web shows them ----

const dark = window.matchMedia('(prefers-color-scheme: dark)');
const themes = {
  false: { bg_color: '#ffffff', text_color: '#000000', hint_color: '#707579', link_color: '#2481cc', button_color: '#2481cc',
    button_text_color: '#ffffff', secondary_bg_color: '#f1f1f1', accent_text_color: '#2481cc', subtitle_text_color: '#707579' },
  true: { bg_color: '#17212b', text_color: '#f5f5f5', hint_color: '#708599', link_color: '#6ab3f3', button_color: '#5288c1',
    button_text_color: '#ffffff', secondary_bg_color: '#232e3c', accent_text_color: '#6ab2f2', subtitle_text_color: '#708599' },
};
const frame = byId('app-frame');
// Telegram Web allows neither autoplay nor DRM (tweb, webApp.tsx). Android's web view has both, but no HTML full screen.
const frameLimits = {
  weba: {
    allow: 'camera; microphone; geolocation; accelerometer; gyroscope; magnetometer; fullscreen',
    sandbox: 'allow-scripts allow-same-origin allow-popups allow-forms allow-modals allow-storage-access-by-user-activation',
  },
  android: { allow: 'autoplay; encrypted-media; clipboard-write', sandbox: 'allow-scripts allow-same-origin allow-forms allow-modals' },
};

function openApp(url, initData) {
  const platform = byId('client').value;
  for (const [name, value] of Object.entries(frameLimits[platform])) frame.setAttribute(name, value);
  const launch = new URLSearchParams({ ...(initData && { tgWebAppData: initData }), tgWebAppVersion: '8.0',
    tgWebAppPlatform: platform, tgWebAppThemeParams: JSON.stringify(themes[dark.matches]) });
  const joint = !url.includes('#') ? '#' : url.split('#')[1].includes('?') ? '&' : '?';
  byId('app-name').textContent = state.view.bot.first_name;
  frame.title = state.view.bot.first_name;
  byId('app-back').hidden = true;
  byId('app-main').hidden = true;
  byId('app').hidden = false;
  frame.src = url + joint + launch;
  byId('app-close').focus();
}

// Telegram's own full screen, in which its buttons float over the app.
function setFullscreen(isOn) {
  byId('app').classList.toggle('fullscreen', isOn);
  if (isOn) byId('app').requestFullscreen?.().catch(() => {});
  else if (document.fullscreenElement) document.exitFullscreen();
  postToApp('fullscreen_changed', { is_fullscreen: isOn });
  postToApp('content_safe_area_changed', { ...zeroInsets, top: isOn ? 48 : 0 });
}

function closeApp() {
  setFullscreen(false);
  byId('app').hidden = true;
  frame.src = 'about:blank';
  byId('menu').focus();
}

const postToApp = (eventType, eventData = {}) => frame.contentWindow.postMessage(JSON.stringify({ eventType, eventData }), '*');
const zeroInsets = { top: 0, right: 0, bottom: 0, left: 0 };
const appEventHandlers = {
  web_app_close: closeApp,
  web_app_request_theme: () => postToApp('theme_changed', { theme_params: themes[dark.matches] }),
  web_app_request_viewport: () => postToApp('viewport_changed', {
    width: frame.clientWidth, height: frame.clientHeight, is_expanded: true, is_state_stable: true }),
  web_app_request_safe_area: () => postToApp('safe_area_changed', zeroInsets),
  web_app_request_content_safe_area: () => postToApp('content_safe_area_changed', zeroInsets),
  web_app_request_fullscreen: () => setFullscreen(true),
  web_app_exit_fullscreen: () => setFullscreen(false),
  web_app_open_link: ({ url }) => window.open(url, '_blank', 'noopener'),
  web_app_open_invoice: ({ slug }) => runAction(async () => postToApp('invoice_closed', { slug, status: await pay(slug) })),
  web_app_open_tg_link: ({ path_full: path }) => {
    closeApp();
    follow(`https://t.me${path}`);
  },
  web_app_setup_back_button: ({ is_visible: isVisible }) => { byId('app-back').hidden = !isVisible; },
  web_app_setup_main_button: (button) => {
    const main = byId('app-main');
    main.hidden = !button.is_visible;
    main.disabled = button.is_active === false;
    main.textContent = button.is_progress_visible ? '…' : button.text ?? '';
    main.style.background = button.color ?? '';
    main.style.color = button.text_color ?? '';
  },
};

window.addEventListener('message', (message) => {
  if (message.source !== frame.contentWindow || byId('app').hidden) return;
  const { eventType, eventData } = JSON.parse(message.data);
  appEventHandlers[eventType]?.(eventData);
});
dark.addEventListener('change', () => { if (!byId('app').hidden) appEventHandlers.web_app_request_theme(); });
document.addEventListener('fullscreenchange', () => document.fullscreenElement || setFullscreen(false)); // by Escape
byId('app-close').addEventListener('click', closeApp);
byId('app-back').addEventListener('click', () => postToApp('back_button_pressed'));
byId('app-main').addEventListener('click', () => postToApp('main_button_pressed'));

// ---- The page ----

let watching = new AbortController();

// Long polling shows the bot's actions immediately.
async function watch() {
  watching.abort();
  watching = new AbortController();
  const { signal } = watching;
  for (let seen = ''; !signal.aborted;) {
    try {
      const view = await call('GET', `telegram/chat?${new URLSearchParams(chatTarget())}${seen && `&after=${seen}`}`, null, signal);
      seen = view.changes;
      state.view = view;
      show();
      if (view.action) setTimeout(() => { if (state.view === view) { view.action = ''; show(); } }, 5000);
    } catch (e) {
      if (signal.aborted) return;
      showToast(e.message, true);
      await new Promise((later) => { setTimeout(later, 2000); });
    }
  }
}

function choose() {
  state.user = Number(byId('person').value);
  state.bot = Number(byId('bot').value);
  state.chat = 0;
  state.view = null;
  for (const id of ['begin', 'block']) byId(id).hidden = true; // both need the new chat
  state.pressed = null;
  if (!byId('app').hidden) closeApp();
  window.history.replaceState(null, '', `#${state.user}`);
  setCurrentStudent(state.user - offset);
  watch();
}

function applyLanguage() {
  translate(state.language, t);
  const input = byId('composer').elements.text;
  input.placeholder = t('write');
  input.setAttribute('aria-label', t('write'));
  document.querySelector('#composer .primary').setAttribute('aria-label', t('send'));
  byId('app-close').setAttribute('aria-label', t('close'));
  byId('app-back').setAttribute('aria-label', t('back'));
  show();
}

async function start() {
  applyLanguage();
  const [{ students }, { bots }, { courses }] = await Promise.all(
    [call('GET', 'students?limit=200'), call('GET', 'telegram/bots'), call('GET', 'courses')]);
  const option = (name, user) => element('option', { value: user + offset }, `${name} · ${user}`);
  const authors = courses.map(({ author: a }) => option(`${a.first_name} ${a.last_name}`, a.user));
  byId('person').replaceChildren(...students.map((s) => option(s.name, s.user)), element('optgroup', { label: t('authors') }, ...authors));
  byId('bot').replaceChildren(...bots.map((b) => element('option', { value: b.bot, 'data-username': b.username }, `${b.first_name} (@${b.username})`)));
  byId('bots').hidden = bots.length < 2;

  // #6900001001, or from a link: #bot=…&start=…, #bot=…&add=channel, #chat=…, #invoice=…
  const hash = window.location.hash.slice(1);
  const link = new URLSearchParams(hash);
  const people = [...byId('person').options].map((o) => o.value);
  const wanted = [hash, String(currentStudent() + offset)].find((id) => people.includes(id));
  if (wanted) byId('person').value = wanted;
  const bot = [...byId('bot').options].find((o) => o.dataset.username === link.get('bot'));
  if (bot) byId('bot').value = bot.value;
  state.start = link.get('start') ?? '';
  choose();
  if (link.get('invoice')) await pay(link.get('invoice'));
  if (link.get('chat')) await openLink(link.get('chat'));
  if (link.get('add')) askForNewChat(link.get('add'));
}

byId('who').addEventListener('change', choose);
byId('who').addEventListener('submit', (e) => e.preventDefault());
byId('language').addEventListener('click', () => {
  state.language = state.language === 'ru' ? 'en' : 'ru';
  applyLanguage();
});
byId('composer').addEventListener('submit', (e) => {
  e.preventDefault();
  const text = e.target.elements.text.value;
  e.target.reset();
  send(text);
});
byId('composer').elements.text.addEventListener('input', (e) => { byId('commands').hidden = e.target.value !== '/'; });
byId('menu').addEventListener('click', () => runAction(async () => {
  const app = state.view.menu_button;
  if (app.type !== 'web_app') byId('commands').hidden = !byId('commands').hidden;
  else openApp(app.web_app.url, (await call('POST', 'telegram/init-data', chatTarget())).init_data);
}));
const setBlocked = (blocked) => runAction(() => call('POST', 'telegram/block', { ...chatTarget(), blocked }));
byId('block').addEventListener('click', () => setBlocked(state.view.bot_status !== 'kicked'));
byId('begin').addEventListener('click', () => {
  if (state.view.bot_status === 'kicked') return setBlocked(false);
  const text = `/start ${state.start}`.trim();
  state.start = '';
  return send(text);
});

runAction(start);
