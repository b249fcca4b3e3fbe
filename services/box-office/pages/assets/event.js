// A show's page: the time by a stranger's own clock, and an order that goes on after sign-in. Without this script the
// page has the show's clock, and the buyer presses the button once more.
const wishLasts = 3_600_000; // ms; as long as the link in a sign-in letter

function showOwnClock() {
  const line = document.querySelector('[data-own-clock]');
  if (!line) return;
  const said = (timeZone) => new Date(line.dataset.ownClock).toLocaleString(document.documentElement.lang,
    { day: 'numeric', month: 'long', hour: '2-digit', minute: '2-digit', hourCycle: 'h23', timeZone });
  line.lastElementChild.textContent = said();
  line.hidden = said() === said(line.dataset.zone);
}

// Only a press of the button on this site writes the wish, so no link from elsewhere can order anything. The wish has
// the kind, its price and the quantity, and is used once.
function goOn() {
  const wish = JSON.parse(localStorage.getItem('ticket-wish'));
  const form = [...document.querySelectorAll('form[data-wish][method=post]')].find((one) => one.dataset.wish === wish?.what);
  if (!form) return;
  localStorage.removeItem('ticket-wish');
  const isAsWished = form.elements.quantity.value === wish.quantity && Date.now() - wish.at < wishLasts;
  if (isAsWished && !form.closest('details')) form.requestSubmit(); // a folded form: the buyer has a ticket already
}

function keepWish({ target: form }) {
  if (!form.dataset.wish || !form.elements.next) return;
  const quantity = new URL(form.elements.next.value, window.location.href).searchParams.get('quantity');
  localStorage.setItem('ticket-wish', JSON.stringify({ what: form.dataset.wish, quantity, at: Date.now() }));
}

// A browser may keep nothing, or not know the show's zone.
const ifPossible = (work) => (event) => {
  try {
    work(event);
  } catch {
    // The page works without.
  }
};
document.addEventListener('submit', ifPossible(keepWish));
document.addEventListener('part-shown', ifPossible(showOwnClock));
ifPossible(showOwnClock)();
ifPossible(goOn)();
