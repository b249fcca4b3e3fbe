// Keeps the offer's card and the tip form in sync with the batches. On the site the card's links open a new tab, and
// in the Mini App its button opens Telegram's invoice above the page: neither stops the video.
const decimals = { XTR: 0, USDT: 6, TON: 9 };
const signs = { RUB: '₽', UAH: '₴', USD: '$', EUR: '€', XTR: '★' };
const findCard = () => document.querySelector('[data-offer]');

// As base::format_money() writes it. `parts` are minor units.
function formatPrice(parts, currency) {
  const { lang } = document.documentElement;
  const maxDigits = decimals[currency] ?? 2;
  const minDigits = maxDigits === 2 && parts % 100 !== 0 ? 2 : 0;
  const number = (parts / 10 ** maxDigits).toLocaleString(lang, { minimumFractionDigits: minDigits, maximumFractionDigits: maxDigits });
  const sign = signs[currency] ?? currency;
  return lang === 'en' && '$€'.includes(sign) ? sign + number : `${number}\u00a0${sign}`;
}

// Counted by the server's clock, because a device's clock may be wrong.
function secondsLeft(card, until) {
  card.clockOffset ??= Date.parse(card.dataset.now) - Date.now();
  return until ? Math.ceil((Date.parse(until) - Date.now() - card.clockOffset) / 1000) : Infinity;
}

function formatTimeLeft(seconds) {
  const two = (n) => String(Math.floor(n)).padStart(2, '0');
  const hours = Math.floor(seconds / 3600);
  if (hours > 72) return Math.floor(hours / 24).toLocaleString(document.documentElement.lang, { style: 'unit', unit: 'day', unitDisplay: 'long' });
  return `${hours > 0 ? `${hours}:` : ''}${two((seconds / 60) % 60)}:${two(seconds % 60)}`;
}

// The price and link of `currency` now. No batches come below a recording, so the page itself ends the discount.
function termsOf(card, offer, currency) {
  const { code, prices = {}, until } = offer.discount ?? {};
  const left = secondsLeft(card, until);
  if (!(currency in prices) || left <= 0) return { parts: offer.prices[currency], path: offer.path, code: '', left: Infinity };
  return { parts: prices[currency], path: `${offer.path}&code=${encodeURIComponent(code)}`, code, left };
}

function renderCard(card, offer) {
  const before = JSON.parse(card.dataset.offer);
  if (before?.path !== offer?.path || (offer?.discount && offer.discount.code !== before.discount?.code)) {
    card.querySelector('[data-purchase]').hidden = true;
    card.open = true; // the viewer has collapsed another offer
  }
  card.dataset.offer = JSON.stringify(offer);
  card.hidden = !offer || card.dataset.redundant.includes(offer.path.split('?')[0]);
  if (!offer) return;
  const each = (selector, change) => card.querySelectorAll(selector).forEach(change);
  const write = (selector, text) => each(selector, (one) => { if (one.textContent !== text) one.textContent = text; });
  const currency = card.dataset.currencies.split(' ').find((code) => code in offer.prices);
  const { parts, path, code, left } = termsOf(card, offer, currency);
  write('[data-product]', offer.title);
  write('[data-price]', parts === 0 ? card.dataset.free : formatPrice(parts, currency));
  write('[data-regular-price]', formatPrice(offer.prices[currency], currency));
  write('[role=timer]', left < Infinity ? formatTimeLeft(left) : '');
  each('[data-discounted]', (one) => { one.hidden = !code; });
  each('[data-renews]', (one) => { one.hidden = one.dataset.renews !== offer.renewal_terms?.[currency]; });
  each('[data-deadline]', (one) => one.remove());
  each('[data-countdown]', (one) => { one.hidden = left === Infinity; });
  write('[data-seats]', String(offer.seats_left ?? ''));
  each('[data-product], [data-terms], [data-buy]', (link) => { link.href = path; });
  each('[data-has-seats]', (one) => { one.hidden = !offer.seats_left; });
  each('[data-sold-out]', (one) => { one.hidden = offer.seats_left !== 0; });
  each('[data-on-sale]', (one) => { one.hidden = offer.seats_left === 0; });
}

function tick() {
  const card = findCard();
  if (!card) return;
  secondsLeft(card); // the clock is compared as soon as the card is there
  const offer = JSON.parse(card.dataset.offer);
  if (offer?.discount) renderCard(card, offer);
}
document.addEventListener('part-shown', tick);
setInterval(tick, 500);
tick();

document.addEventListener('live-batch', ({ detail: batch }) => {
  const card = findCard();
  if (card && 'offer' in batch && JSON.stringify(batch.offer) !== card.dataset.offer) renderCard(card, batch.offer);
  document.querySelector('[data-tip]')?.toggleAttribute('hidden', !batch.rules.is_open);
});

// The bot makes the invoice a moment after the order. Returns the invoice's link, or null.
async function awaitInvoice(purchasePath) {
  for (let attempt = 0; attempt < 30; attempt += 1) {
    const response = await window.miniApp.request(`/app/parts${purchasePath}`);
    const page = new DOMParser().parseFromString(await response.text(), 'text/html');
    const link = page.querySelector('a[data-now]');
    if (link || !page.querySelector('[data-waits]')) return link;
    await new Promise((resume) => { setTimeout(resume, 500); });
  }
  return null;
}

// If billing has anything to say instead of an invoice, the app shows billing's page.
async function buyWithStars(card, offer) {
  const { parts, path, code } = termsOf(card, offer, 'XTR');
  const { pathname, searchParams } = new URL(path, window.location.href);
  const body = new URLSearchParams({
    csrf: card.dataset.csrf, nonce: String(Math.random()), payment_method: `stars XTR ${parts}`, from: searchParams.get('from'), code,
    terms_version: offer.terms_version,
  });
  const purchasePath = (await window.miniApp.request(`/app${pathname}/order`, { method: 'POST', body })).headers.get('Location');
  const invoice = purchasePath && await awaitInvoice(purchasePath);
  if (!card.isConnected) return;
  if (!invoice) {
    window.miniApp.show(purchasePath ?? path);
    return;
  }
  const purchase = card.querySelector('[data-purchase]');
  purchase.querySelector('a').href = purchasePath.split('?')[0];
  purchase.hidden = false;
  document.body.append(invoice); // the app hands clicks on such links to Telegram
  invoice.click();
  invoice.remove();
}

document.addEventListener('click', async (event) => {
  const button = event.target.closest('[data-offer] [data-buy]');
  const offer = button && JSON.parse(findCard().dataset.offer);
  if (!window.miniApp || !offer || !termsOf(findCard(), offer, 'XTR').parts || offer.seats_left === 0) return;
  if (offer.renewal_terms?.XTR) return; // the product's page asks for the consent
  event.preventDefault();
  event.stopPropagation(); // the app would follow the link
  if (button.hasAttribute('aria-busy')) return;
  button.setAttribute('aria-busy', 'true');
  await buyWithStars(findCard(), offer).catch(() => window.miniApp.show(button.getAttribute('href')));
  button.removeAttribute('aria-busy');
}, { capture: true });
