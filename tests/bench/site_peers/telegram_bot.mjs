// The bot's menu as a good grammY developer would write it: @grammyjs/runner for updates in parallel, one chat in its order, pg.
// tests/bench/bot starts it. It answers each text with the student's course.
import {run, sequentialize} from '@grammyjs/runner';
import {Bot} from 'grammy';
import {dashboardOf, pool} from './dashboard.mjs';
import {text} from './texts.mjs';

const person = {name: 'person', text: 'SELECT id, stepik_user_id, locale FROM accounts.users WHERE telegram_id = $1'};
const escaped = text => text.replaceAll('&', '&amp;').replaceAll('<', '&lt;').replaceAll('>', '&gt;');
const press = (label, data) => ({text: label, callback_data: data});
const [allModules, checkMe, comesNext, finished, watch] =
  ['All modules', 'Refresh progress', 'Next:', 'Course completed!', 'Watch'].map(key => text(key)());
const atStep = text('step {step} on Stepik');
const tab = (title, mark = '') => press(mark + text(title)(), title.toLowerCase());
const catalog = {text: text('Catalog')(), web_app: {url: `${process.env.APP_URL}/app/shop`}};
const tabs = [[tab('Home', '• '), tab('Library'), catalog], [tab('Help'), tab('Profile')]];

function menu({courses: [course], next}) {
  const id = course.course_id;
  const rows = [[press(`📂 ${allModules}`, `back_${id}_1`)], [press(`🔄 ${checkMe}`, `check_${id}`)], ...tabs];
  let html = `📚 <b>${escaped(course.title)}</b>\n${course.progress}`;
  if (course.passed === course.passable)
    html += `\n\n🎉 <b>${finished}</b>`;
  if (next && next.state !== 'locked') {
    html += `\n\n👉 ${comesNext} <b>${escaped(next.title)}</b>`;
    rows.unshift([{text: `▶️ ${watch}`, web_app: {url: `${process.env.APP_URL}/app/watch/${next.lesson_id}/next`}}]);
  } else if (next) {
    const step = next.link?.split('/step/')[1];
    html += `\n\n👉 ${comesNext} <b>${escaped(next.title)}</b>${step ? `, ${atStep({step})}` : `\n${escaped(next.action)}`}`;
    rows.unshift([press(`👉 ${next.title}`, `lesson_${id}_${next.lesson_id}`)]);
  }
  return [html, {parse_mode: 'HTML', reply_markup: {inline_keyboard: rows}}];
}

const bot = new Bot(process.env.BOT_TOKEN, {client: {apiRoot: process.env.TELEGRAM_API_URL}});
bot.use(sequentialize(ctx => String(ctx.chat?.id)));
bot.on('message:text', async ctx => {
  const {rows: [user]} = await pool.query({...person, values: [ctx.from.id]});
  await ctx.reply(...menu(await dashboardOf(user)));
});
bot.on('callback_query:data', ctx => ctx.answerCallbackQuery());
await bot.init();
run(bot);
