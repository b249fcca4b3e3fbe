// The shop's pages: a click on a poster loads its video player, and checkout resumes after sign-in. Without this script
// each poster is a link, and the buyer presses "Buy" once more.
const blankPlayer = document.querySelector('#blank-player'); // the Mini App has none, and plays posters itself
const intentTtl = 3_600_000; // ms; as long as the link in a sign-in email
const unlockTimeout = 180_000; // for a bought video to open

// ---- Posters ----

async function fetchPage(address, options) {
  const response = await fetch(address, options).catch(() => null);
  return new DOMParser().parseFromString(response?.ok ? await response.text() : '', 'text/html');
}

// Polls the lesson until its video is unlocked. Polling also prioritizes this lesson's grant.
async function boughtFrame(poster) {
  for (const startedAt = Date.now(); poster.isConnected && Date.now() - startedAt < unlockTimeout;) {
    const page = await fetchPage(poster.href);
    const form = page.querySelector('form.player');
    if (form) {
      const body = new URLSearchParams(new FormData(form));
      return (await fetchPage(form.getAttribute('action'), { method: 'POST', body })).querySelector('.playback');
    }
    const waiting = page.querySelector('.playback');
    if (waiting) return waiting;
    if (Date.now() - startedAt > 20_000 && !page.querySelector('[data-updating=true]')) break; // the lesson is to be passed first
    await new Promise((resolve) => { setTimeout(resolve, 1_500); });
  }
  return null;
}

// Null for a trailer that is hosted elsewhere.
function trailerFrame(poster) {
  const frame = blankPlayer.content.querySelector('.playback').cloneNode(true);
  Object.assign(frame.querySelector('iframe'), { src: poster.href, title: poster.textContent.trim() });
  frame.querySelector('[data-window]').href = poster.href;
  return frame.dataset.origins.split(' ').includes(poster.origin) ? frame : null;
}

const frameOf = {
  lesson: boughtFrame,
  trailer: trailerFrame,
  free: async (poster) => (await fetchPage(poster.href)).querySelector('.playback'),
};
const tried = new WeakSet(); // posters that failed to play; the next tap follows the link, whose page says why

async function play(poster) {
  tried.add(poster);
  poster.ariaBusy = 'true';
  const [frame] = await Promise.all([frameOf[poster.dataset.plays](poster), import(blankPlayer.dataset.script)]);
  poster.ariaBusy = null;
  if (frame) poster.replaceWith(frame);
  return frame;
}

function autoplayPurchase() {
  const poster = document.querySelector('[data-starts]');
  if (blankPlayer && poster && !tried.has(poster)) play(poster);
}
new MutationObserver(autoplayPurchase).observe(document.body, { childList: true, subtree: true });
autoplayPurchase();

// ---- The order ----

// Only a press of "Buy" on this site writes the purchase intent, so no link from elsewhere can order anything. The
// purchase intent is used once.
const tryStorage = (use) => {
  try {
    return use();
  } catch {
    return null; // storage is blocked
  }
};
const order = document.querySelector('#order');
const { product, termsVersion } = document.querySelector('[data-terms-version]')?.dataset ?? {};
const amountOf = (paymentMethod) => Number(paymentMethod.split(' ').pop());
const kindOf = (paymentMethod) => paymentMethod.slice(0, paymentMethod.lastIndexOf(' '));

function resumeCheckout() {
  const intent = tryStorage(() => JSON.parse(localStorage.getItem('purchase-intent')));
  if (intent?.product !== product) return;
  tryStorage(() => localStorage.removeItem('purchase-intent'));
  if (!(Date.now() - intent.at < intentTtl)) return;
  if (order.elements.full_name) order.elements.full_name.value = intent.name ?? '';
  if (intent.wantsOffers && order.elements.wants_offers) order.elements.wants_offers.checked = true;
  const button = order.querySelector('button[name=payment_method]');
  const matchesIntent = amountOf(button.value) === 0 || (kindOf(button.value) === kindOf(intent.paymentMethod) && amountOf(button.value) <= amountOf(intent.paymentMethod));
  const isComplete = !('needsEmail' in order.dataset) || order.elements.email.value !== '';
  if ('mayGoOn' in order.dataset && isComplete && matchesIntent && intent.termsVersion === termsVersion) order.requestSubmit(button);
}

const earlyFields = document.querySelector('#before-sign-in');
if (earlyFields) {
  earlyFields.hidden = false;
  earlyFields.addEventListener('keydown', (event) => {
    if (event.key === 'Enter') document.querySelector('[data-payment-method]').click();
  });
}

function saveIntent(paymentMethod) {
  const name = earlyFields?.querySelector('[name=full_name]').value;
  const wantsOffers = earlyFields?.querySelector('[name=wants_offers]')?.checked;
  tryStorage(() => localStorage.setItem('purchase-intent', JSON.stringify({ product, paymentMethod, termsVersion, name, wantsOffers, at: Date.now() })));
}

if (order) {
  const { email } = order.elements; // an address does not belong into the URL that carries the promo code
  email.value = tryStorage(() => sessionStorage.getItem('email')) ?? email.value;
  tryStorage(() => sessionStorage.removeItem('email'));
  order.addEventListener('submit', ({ submitter }) => {
    if (!submitter?.name) tryStorage(() => sessionStorage.setItem('email', email.value));
  });
  order.elements.code?.addEventListener('keydown', (event) => { // Enter would press "Buy"
    if (event.key !== 'Enter') return;
    event.preventDefault();
    order.requestSubmit(event.target.nextElementSibling);
  });
  if ('asksEmail' in order.dataset) email.focus();
  resumeCheckout();
}

// On a phone, the sticky price bar hides while the buy button is visible.
const buyBar = document.querySelector('.buy-bar');
if (buyBar) {
  new IntersectionObserver((seen) => buyBar.classList.toggle('away', seen.at(-1).isIntersecting))
    .observe(document.querySelector('.offer .card .main'));
}

// ---- Taps ----

document.addEventListener('click', async (event) => {
  const target = event.target.closest('[data-payment-method], [data-plays]');
  if (!target) return;
  const { paymentMethod, plays } = target.dataset;
  if (paymentMethod) saveIntent(paymentMethod);
  else if (target.ariaBusy && plays === 'free') event.preventDefault(); // a double tap
  else if (blankPlayer && !tried.has(target) && !event.ctrlKey && !event.metaKey && (plays !== 'trailer' || trailerFrame(target))) {
    event.preventDefault();
    if (!await play(target)) window.location.assign(target.href);
  }
});
