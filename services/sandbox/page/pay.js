// Where a buyer pays: "YooKassa" at /yookassa/pay/<id>, "Stripe" at /stripe/pay/<id>, "Crypto Bot" at /crypto-pay/pay/<hash>.
import {
  runAction, byId, call, initialLanguage, currentStudent, translate,
} from './helpers.js';

const texts = {
  ru: {
    title: 'Оплата',
    subtitle: 'Песочница: деньги ненастоящие.',
    yookassa: 'ЮKassa',
    stripe: 'Stripe',
    crypto_pay: 'Crypto Bot',
    pay: (sum) => `Оплатить ${sum}`,
    refuse: 'Не платить',
    more: 'Бывает и так',
    later: 'Оплатить позже',
    laterWhy: 'Вы вернётесь сейчас, деньги придут через 10 секунд',
    twice: 'Оплатить дважды',
    twiceWhy: 'Магазин услышит об оплате два раза',
    forge: 'Подделать оплату',
    forgeWhy: 'Магазину придёт весть об оплате, которой не было',
    back: 'Вернуться в магазин',
    paid: 'Оплачено',
    over: 'Этот счёт больше не оплатить',
    close: 'Эту страницу можно закрыть.',
  },
  en: {
    title: 'Payment',
    subtitle: 'Test mode: no real money is charged.',
    yookassa: 'YooKassa',
    stripe: 'Stripe',
    crypto_pay: 'Crypto Bot',
    pay: (sum) => `Pay ${sum}`,
    refuse: 'Don’t pay',
    more: 'More scenarios',
    later: 'Pay later',
    laterWhy: 'Return now; the payment completes in 10 seconds',
    twice: 'Pay twice',
    twiceWhy: 'The shop receives the payment webhook twice',
    forge: 'Forge a payment',
    forgeWhy: 'The shop receives a webhook for a fake payment',
    back: 'Back to the shop',
    paid: 'Paid',
    over: 'This invoice can no longer be paid',
    close: 'You can close this page.',
  },
};

const id = location.pathname.split('/').pop();
const state = { language: initialLanguage, bill: null };
const t = (key) => texts[state.language][key];

function formatAmount({ amount, currency }) {
  const isCoin = currency.length > 3 || currency === 'TON';
  const digits = Number.isInteger(Number(amount)) ? 0 : 2;
  return isCoin ? `${amount} ${currency}` : new Intl.NumberFormat(state.language, {
    style: 'currency', currency, currencyDisplay: 'narrowSymbol', minimumFractionDigits: digits,
  }).format(amount);
}

function show() {
  translate(state.language, t);
  const { bill } = state;
  if (!bill) return;
  document.body.dataset.provider = bill.provider;
  const isOpen = ['pending', 'active', 'open'].includes(bill.status);
  const isPaid = bill.paid_at !== null;
  byId('provider').textContent = t(bill.provider);
  byId('what').textContent = bill.title;
  byId('sum').textContent = formatAmount(bill);
  byId('pay').textContent = t('pay')(formatAmount(bill));
  byId('refuse').textContent = t('refuse');
  byId('choices').hidden = !isOpen;
  byId('forge').hidden = !bill.has_webhook;
  const end = isPaid ? t('paid') : t('over');
  byId('state').textContent = isOpen ? '' : end + (bill.return_url ? '' : `. ${t('close')}`);
  byId('back').hidden = isOpen || !bill.return_url;
  if (bill.return_url) byId('back').href = bill.return_url;
}

function leave() {
  if (state.bill.return_url) location.assign(state.bill.return_url);
  else byId('state').textContent = t('close');
}

async function send(what, how = {}) {
  state.bill = await call('POST', `payments/${id}/${what}`, how);
}

// YooKassa and Stripe send the buyer back by themselves, Crypto Bot leaves a button.
async function pay(how = {}) {
  await send('pay', { ...(currentStudent() ? { user: currentStudent() + 6e9 } : {}), ...how });
  if (state.bill.provider !== 'crypto_pay' || !state.bill.paid_at) leave();
  else show();
}

const onClick = (button, what) => byId(button).addEventListener('click', () => runAction(what));

onClick('pay', () => pay());
onClick('later', () => pay({ after_ms: 10_000 }));
onClick('twice', () => pay({ twice: true }));
onClick('forge', async () => {
  await send('forge');
  leave();
});
onClick('refuse', async () => {
  if (state.bill.provider === 'yookassa') await send('refuse'); // nobody refuses an invoice of Crypto Bot
  if (state.bill.cancel_url) location.assign(state.bill.cancel_url); // Stripe's session stays open
  else leave();
});
onClick('language', () => {
  state.language = state.language === 'ru' ? 'en' : 'ru';
  show();
});

show();
runAction(async () => {
  state.bill = await call('GET', `payments/${id}`);
  show();
});
