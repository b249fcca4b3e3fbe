// payment_libraries.mjs SANDBOX PORT: the shops of tests/integration/test_client_libraries.py, one per library; PORT
// is for Crypto Pay's webhooks.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer } from 'node:http';
import yookassa from '@a2seven/yoo-checkout';
import cryptoPay from '@foile/crypto-pay-api';
import Stripe from 'stripe';

const [sandbox, port] = process.argv.slice(2);

async function control(method, path, body) {
  const response = await fetch(`${sandbox}/control/${path}`, { method, body: body && JSON.stringify(body) });
  assert.ok(response.ok, `${method} ${path}: ${response.status} ${await response.clone().text()}`);
  return response.json();
}
const rub = (value) => ({ value, currency: 'RUB' });
const receipt = (value) => ({ customer: { email: 'ann@example.org' },
  items: [{ description: 'Course', quantity: 1, amount: rub(value), vat_code: 1 }] });

const isAbout = (parameter) => ({ response }) => response.status === 400 && response.data.parameter === parameter;

async function sellByYooKassa() {
  const webhookServer = createServer().listen(0, '127.0.0.1');
  await once(webhookServer, 'listening');
  await control('PUT', 'payments/yookassa', { webhook_url: `http://127.0.0.1:${webhookServer.address().port}/` });
  const shop = new yookassa.YooCheckout({ shopId: '100500', secretKey: 'live_sandbox-shop-key' });
  shop.root = `${sandbox}/yookassa/v3`;

  const order = { amount: rub('1500.00'), capture: true, description: 'Order 7', metadata: { order: '7' },
    confirmation: { type: 'redirect', return_url: 'https://shop.example/back' }, receipt: receipt('1500.00') };
  const payment = await shop.createPayment(order, 'order-7');
  assert.equal((await shop.createPayment(order, 'order-7')).id, payment.id);
  assert.equal((await fetch(payment.confirmation.confirmation_url)).status, 200);
  await assert.rejects(shop.createPayment({ ...order, amount: rub('1.00') }, 'order-7'), isAbout('Idempotence-Key'));

  const received = once(webhookServer, 'request');
  await control('POST', `payments/${payment.id}/pay`, {});
  const [request, response] = await received;
  const notification = JSON.parse(Buffer.concat(await request.toArray()).toString());
  response.end();
  assert.deepEqual([notification.event, notification.object.metadata.order], ['payment.succeeded', '7']);
  assert.equal((await shop.getPayment(payment.id)).status, 'succeeded');

  await control('PUT', 'payments/yookassa', { webhook_url: '' });
  webhookServer.close();
  const refund = await shop.createRefund({ payment_id: payment.id, amount: rub('500.00'), receipt: receipt('500.00') });
  assert.equal((await shop.getRefund(refund.id)).status, 'succeeded');
  await assert.rejects(shop.createRefund({ payment_id: payment.id, amount: rub('1000.01'), receipt: receipt('1000.01') }), isAbout('amount'));

  const held = await shop.createPayment({ ...order, capture: false });
  await control('POST', `payments/${held.id}/pay`, {});
  assert.equal((await shop.cancelPayment(held.id)).status, 'canceled');
  const { items } = await shop.getPaymentList({ status: 'succeeded', created_at: { value: payment.created_at, mode: 'gte' } });
  assert.deepEqual(items.map((i) => [i.id, i.refunded_amount.value]), [[payment.id, '500.00']]);
}

async function sellByStripe() {
  const { hostname, port: sandboxPort } = new URL(sandbox);
  const httpClient = Stripe.createFetchHttpClient((url, init) => fetch(url.replace('/v1/', '/stripe/v1/'), init));
  const client = (key) => new Stripe(key, { host: hostname, port: sandboxPort, protocol: 'http', httpClient });
  const shop = client('sk_live_sandbox');
  const events = [];
  const webhookServer = createServer(async (request, response) => {
    try {
      events.push(shop.webhooks.constructEvent(Buffer.concat(await request.toArray()), request.headers['stripe-signature'], 'whsec_sandbox'));
    } catch {
      response.statusCode = 400;
    }
    response.end();
    webhookServer.emit('notice');
  }).listen(0, '127.0.0.1');
  await once(webhookServer, 'listening');
  await control('PUT', 'payments/stripe', { webhook_url: `http://127.0.0.1:${webhookServer.address().port}/` });
  // The event that an action leads to; none if the library rejects its signature.
  const expectWebhook = async (action) => {
    const notification = once(webhookServer, 'notice');
    await action();
    await notification;
    return events.pop();
  };

  const items = (cents) => [{ quantity: 1, price_data: { currency: 'usd', unit_amount: cents, product_data: { name: 'Курс & more' } } }];
  const order = { mode: 'payment', success_url: 'https://shop.example/back', client_reference_id: 'order-7', metadata: { order: '7' }, line_items: items(1999) };
  const { sessions } = shop.checkout;
  const session = await sessions.create(order, { idempotencyKey: 'order-7' });
  assert.equal((await sessions.create(order, { idempotencyKey: 'order-7' })).id, session.id);
  assert.equal((await fetch(session.url)).status, 200);
  await assert.rejects(sessions.create({ ...order, line_items: items(100) }, { idempotencyKey: 'order-7' }), { type: 'StripeIdempotencyError' });
  await assert.rejects(sessions.create({ ...order, line_items: items(49) }), { code: 'amount_too_small' });
  await assert.rejects(sessions.create({ ...order, colour: 'red' }), { code: 'parameter_unknown', param: 'colour' });
  await assert.rejects(client('sk_test_wrong').checkout.sessions.list(), { type: 'StripeAuthenticationError' });

  assert.equal(await expectWebhook(() => control('POST', `payments/${session.id}/forge`)), undefined);
  const paid = await expectWebhook(() => control('POST', `payments/${session.id}/pay`, {}));
  assert.deepEqual([paid.type, paid.data.object.payment_status, paid.data.object.metadata.order], ['checkout.session.completed', 'paid', '7']);
  const intent = (await sessions.retrieve(session.id, { expand: ['payment_intent.latest_charge.balance_transaction'] })).payment_intent;
  assert.equal(intent.latest_charge.balance_transaction.fee, 87);

  await control('POST', 'faults', { target: 'stripe', kind: 'status_500', effect: true, count: 1 }); // the library retries with its key
  const ours = await expectWebhook(() => shop.refunds.create({ payment_intent: intent.id, amount: 500 }));
  assert.equal((await shop.refunds.retrieve(ours.data.object.id)).status, 'succeeded');
  const theirs = await expectWebhook(() => control('POST', `payments/${session.id}/refund`, {}));
  assert.deepEqual([theirs.type, theirs.data.object.amount], ['refund.created', 1499]);
  await assert.rejects(shop.refunds.create({ payment_intent: intent.id }), { code: 'charge_already_refunded' });
  const refunds = await shop.refunds.list({ payment_intent: intent.id, limit: 1 }).autoPagingToArray({ limit: 10 });
  assert.deepEqual(refunds.map((r) => r.amount), [1499, 500]);

  assert.equal((await expectWebhook(() => control('POST', `payments/${session.id}/dispute`, {}))).type, 'charge.dispute.created');
  assert.equal((await expectWebhook(() => control('POST', `payments/${session.id}/dispute`, { status: 'lost' }))).type, 'charge.dispute.closed');
  assert.deepEqual((await shop.disputes.list({ payment_intent: intent.id })).data.map((d) => d.status), ['lost']);

  const left = await sessions.create(order);
  assert.equal((await expectWebhook(() => sessions.expire(left.id))).type, 'checkout.session.expired');
  assert.deepEqual((await sessions.list({ status: 'complete', created: { gte: session.created } })).data.map((s) => s.id), [session.id]);
  webhookServer.close();
  webhookServer.closeAllConnections();
}

async function sellByCryptoPay() {
  const path = '/secret-path';
  await control('PUT', 'payments/crypto-pay', { webhook_url: `http://127.0.0.1:${port}${path}` });
  const { host, protocol } = new URL(sandbox);
  const shop = new cryptoPay.CryptoPay('42:sandbox-crypto-pay-token-known-to-all', { protocol, host: `${host}/crypto-pay`,
    webhook: { serverHostname: '127.0.0.1', serverPort: Number(port), path }, updateVerification: true });
  assert.equal((await shop.getMe()).app_id, 42);

  const received = new Promise((heard) => { shop.invoicePaid(heard); });
  const invoice = await shop.createInvoice('USDT', '2.60', { payload: 'order 7', description: 'Курс' });
  await control('POST', `payments/${invoice.invoice_id}/forge`); // answered with 400: its signature is wrong
  await control('POST', `payments/${invoice.invoice_id}/pay`, {});
  const { payload } = await received;
  assert.deepEqual([payload.payload, payload.amount, payload.status], ['order 7', '2.6', 'paid']);
  const { items } = await shop.getInvoices({ invoice_ids: `${invoice.invoice_id},999`, status: 'paid' });
  assert.deepEqual(items.map((i) => i.hash), [invoice.hash]);

  const { user } = await control('POST', 'telegram/users', { first_name: 'Ann' });
  assert.equal((await shop.transfer(user, 'USDT', '2.6', 'refund-7')).status, 'completed');
  await assert.rejects(shop.transfer(user, 'USDT', '2.6', 'refund-7'), /API call failed/);
  shop.webhooks.webhookServer.close();
}

await Promise.all([sellByYooKassa(), sellByStripe(), sellByCryptoPay()]);
const { payments, refunds } = await control('GET', 'payments');
assert.equal(payments.filter((p) => p.paid_at).length, 3);
assert.equal(refunds.length, 4);
console.log('yoo-checkout, stripe, crypto-pay-api: create a payment, receive its webhook, read it, refund it');
