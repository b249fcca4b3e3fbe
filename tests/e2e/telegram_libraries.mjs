// telegram_libraries.mjs SANDBOX: the bots of tests/integration/test_client_libraries.py, one per library.
import assert from 'node:assert/strict';
import { gunzipSync } from 'node:zlib';
import { createRequire } from 'node:module';
import { autoRetry } from '@grammyjs/auto-retry';
import { Api as GrammyApi, Bot as GrammyBot, InputFile as GrammyFile } from 'grammy';
import { Bot as ApiBot, InputFile as ApiFile } from 'node-telegram-bot-api';
import { Telegraf } from 'telegraf';
import { checkChannels } from './telegram_channels.mjs';

// Telegraf's uploads stall on Node.js 26, where read() returns one chunk and no longer all that is buffered.
createRequire(import.meta.url)('sandwich-stream').default.prototype.currentStreamOnReadable = function readAllChunks() {
  for (let chunk = this.currentStream.read(); chunk !== null; chunk = this.currentStream.read()) this.push(chunk);
};

const [sandbox] = process.argv.slice(2);
const bytes = Buffer.from('%PDF-1.4 an invoice');
const keyboard = { inline_keyboard: [[{ text: 'Press', callback_data: 'pressed' }]] };

async function control(method, path, body) {
  const response = await fetch(`${sandbox}/control/${path}`, { method, body: body && JSON.stringify(body) });
  assert.ok(response.ok, `${method} ${path}: ${response.status} ${await response.clone().text()}`);
  return response.json();
}

// Each starts a bot that echoes with a button, and returns what stops it.
const libraries = {
  async grammy(token) {
    const bot = new GrammyBot(token, { client: { apiRoot: sandbox } });
    bot.api.config.use(autoRetry());
    bot.command('file', (ctx) => ctx.replyWithDocument(new GrammyFile(bytes, 'invoice.pdf')));
    bot.on('message:text', (ctx) => ctx.reply(ctx.message.text, { reply_markup: keyboard }));
    bot.on('callback_query:data', (ctx) => ctx.answerCallbackQuery({ text: ctx.callbackQuery.data }));
    const running = bot.start();
    return async () => {
      await bot.stop();
      await running;
    };
  },
  async telegraf(token) {
    const bot = new Telegraf(token, { telegram: { apiRoot: sandbox } });
    // It leaves a 429 to the bot.
    const withRetry = async (send) => {
      try {
        return await send();
      } catch (e) {
        if (e.code !== 429) throw e;
        await new Promise((waited) => { setTimeout(waited, e.parameters.retry_after * 1000); });
        return send();
      }
    };
    bot.command('file', (ctx) => ctx.replyWithDocument({ source: bytes, filename: 'invoice.pdf' }));
    bot.on('text', (ctx) => withRetry(() => ctx.reply(ctx.message.text, { reply_markup: keyboard })));
    bot.on('callback_query', (ctx) => ctx.answerCbQuery(ctx.callbackQuery.data));
    const running = bot.launch();
    return async () => {
      bot.stop();
      await running;
    };
  },
  async nodeTelegramBotApi(token) {
    const bot = new ApiBot(token, { apiRoot: sandbox });
    bot.command('file', (ctx) => bot.api.sendDocument({ chat_id: ctx.message.chat.id, document: new ApiFile(bytes, { filename: 'invoice.pdf' }) }));
    bot.on('message', (ctx) => ctx.reply(ctx.message.text, { reply_markup: keyboard }));
    bot.on('callback_query', (ctx) => ctx.answerCallbackQuery({ text: ctx.callbackQuery.data }));
    const running = bot.startPolling();
    return async () => {
      await bot.stop();
      await running;
    };
  },
};

const { user } = await control('POST', 'telegram/users', { first_name: 'Ann', phone: '79001112233' });

// Waits until the phone shows it: each long poll ends with the next change.
async function waitToSee(bot, description, isExpected) {
  const end = Date.now() + 60_000;
  for (let seen = ''; Date.now() < end;) {
    const view = await control('GET', `telegram/chat?user=${user}&bot=${bot}&wait=1000${seen}`);
    if (isExpected(view)) return view;
    seen = `&after=${view.changes}`;
  }
  throw new Error(`bot ${bot}: not seen within 60 s: ${description}`);
}
const last = (view) => view.messages.at(-1);
const isReply = (bot, text) => (view) => last(view)?.from.id === bot && last(view).text === text;

const bots = await Promise.all(Object.entries(libraries).map(async ([name, start]) => {
  const { bot, token } = await control('POST', 'telegram/bots', { username: `${name}_bot` });
  return { name, bot, token, stop: await start(token), say: (text) => control('POST', 'telegram/send', { user, bot, text }) };
}));
const withEachBot = (action) => Promise.all(bots.map(action));

await withEachBot(async ({ bot, say }) => {
  await say('hello');
  const { messages } = await waitToSee(bot, 'the echo', isReply(bot, 'hello'));
  await control('POST', 'telegram/press', { user, bot, message: messages.at(-1).message_id, row: 0 });
  await waitToSee(bot, 'the answer to the button', (view) => view.press?.text === 'pressed');
  await say('/file');
  await waitToSee(bot, 'the file', (view) => last(view).document?.file_name === 'invoice.pdf' && last(view).document.file_size === bytes.length);
});

await control('POST', 'faults', { target: 'telegram', kind: 'status_429', path: '/sendMessage', count: bots.length, retry_after: 1 });
await withEachBot(async ({ bot, say }) => {
  await say('patience');
  await waitToSee(bot, 'the echo after a 429', isReply(bot, 'patience'));
});
const { removed } = await control('DELETE', 'faults');
assert.equal(removed[0].hits, bots.length);
const { entries } = await control('GET', `telegram/ledger?chat=${user}`);
for (const { name, bot } of bots) {
  assert.deepEqual(entries.filter((e) => e.bot === bot && e.action === 'sent').map((e) => e.text), ['hello', '', 'patience'], name);
}

const [{ bot: giver, token }] = bots;
const api = new GrammyApi(token, { apiRoot: sandbox });
const { gifts: [gift] } = await api.getAvailableGifts();
await assert.rejects(api.sendGift(user, gift.id), { error_code: 400, description: 'Bad Request: BALANCE_TOO_LOW' });
await control('PUT', 'telegram/balance', { bot: giver, stars: gift.star_count });
assert.equal(await api.sendGift(user, gift.id, { text: 'Well done' }), true);
await waitToSee(giver, 'the gift', (view) => last(view).gift?.text === 'Well done');
assert.equal((await api.getStarTransactions()).transactions[0].receiver.gift.id, gift.id);
const sticker = await fetch(`${sandbox}/file/bot${token}/${(await api.getFile(gift.sticker.file_id)).file_path}`);
assert.equal(JSON.parse(gunzipSync(Buffer.from(await sticker.arrayBuffer()))).tgs, 1);

await checkChannels(sandbox, control);

await withEachBot(({ stop }) => stop());
console.log(`${bots.map(({ name }) => name).join(', ')}: start, echo, answer a button, upload, wait out a 429, stop; grammy gives a gift and runs channels`);
