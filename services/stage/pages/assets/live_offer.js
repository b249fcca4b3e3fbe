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

function renderCard(card, offer) {
  if (JSON.parse(card.dataset.offer)?.path !== offer?.path) {
    card.querySelector('[data-purchase]').hidden = true;
    card.open = true; // the viewer has collapsed another offer
  }
  card.dataset.offer = JSON.stringify(offer);
  card.hidden = !offer || card.dataset.redundant.includes(offer.path.split('?')[0]);
  if (!offer) return;
  const each = (selector, change) => card.querySelectorAll(selector).forEach(change);
  const write = (selector, text) => each(selector, (one) => { if (one.textContent !== text) one.textContent = text; });
  const currency = card.dataset.currencies.split(' ').find((code) => code in offer.prices);
  const parts = offer.prices[currency];
  write('[data-product]', offer.title);
  write('[data-price]', parts === 0 ? card.dataset.free : formatPrice(parts, currency));
  write('[data-places]', String(offer.places_left ?? ''));
  each('[data-product], [data-terms], [data-buy]', (link) => { link.href = offer.path; });
  each('[data-has-places]', (one) => { one.hidden = !offer.places_left; });
  each('[data-sold-out]', (one) => { one.hidden = offer.places_left !== 0; });
  each('[data-on-sale]', (one) => { one.hidden = offer.places_left === 0; });
}

document.addEventListener('live-batch', ({ detail: batch }) => {
  const card = findCard();
  if (card && 'offer' in batch && JSON.stringify(batch.offer) !== card.dataset.offer) renderCard(card, batch.offer);
  document.querySelector('[data-thanks]')?.toggleAttribute('hidden', !batch.rules.is_open);
});

// The bot makes the invoice a moment after the order. Returns the invoice's link, or null.
async function awaitInvoice(purchasePath) {
  for (let tries = 0; tries < 30; tries += 1) {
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
  const { pathname, searchParams } = new URL(offer.path, window.location.href);
  const body = new URLSearchParams({
    csrf: card.dataset.csrf, once: String(Math.random()), way: `stars XTR ${offer.prices.XTR}`, from: searchParams.get('from'),
  });
  const purchasePath = (await window.miniApp.request(`/app${pathname}/order`, { method: 'POST', body })).headers.get('Location');
  const invoice = purchasePath && await awaitInvoice(purchasePath);
  if (!card.isConnected) return;
  if (!invoice) {
    window.miniApp.show(purchasePath ?? offer.path);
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
  if (!window.miniApp || !offer?.prices.XTR || offer.places_left === 0) return;
  event.preventDefault();
  event.stopPropagation(); // the app would follow the link
  if (button.hasAttribute('aria-busy')) return;
  button.setAttribute('aria-busy', 'true');
  await buyWithStars(findCard(), offer).catch(() => window.miniApp.show(offer.path));
  button.removeAttribute('aria-busy');
}, { capture: true });
