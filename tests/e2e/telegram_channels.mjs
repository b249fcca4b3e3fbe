// A part of telegram_libraries.mjs: grammY runs channels and groups in the sandbox, and its filters recognise the updates.
import assert from 'node:assert/strict';
import { Api, Context } from 'grammy';

const allRights = ['post_messages', 'invite_users', 'restrict_members'];
const assertRejected = (call, text, code = 400) => assert.rejects(call, (e) => {
  assert.deepEqual([e.error_code, e.description.includes(text)], [code, true], e.description);
  return true;
});

// Creates a bot and an owner of chats. Returns them with the helpers that the checks below use.
async function setUp(sandbox, control) {
  const { bot, token } = await control('POST', 'telegram/bots', { username: 'channels_bot' });
  const api = new Api(token, { apiRoot: sandbox });
  const me = await api.getMe();
  const person = async () => (await control('POST', 'telegram/users', {})).user;
  const owner = await person();
  const controlChat = (chat, method, path, body) => control(method, `telegram/chats/${chat}${path}`, body);
  const setMember = (chat, user, status, permissions) => controlChat(chat, 'PUT', `/members/${user}`, { status, permissions });
  let offset = 0;
  const newUpdates = async () => {
    const updates = await api.getUpdates({ offset });
    if (updates.length > 0) offset = updates.at(-1).update_id + 1;
    return updates;
  };
  return {
    bot, api, owner, person, controlChat, setMember, newUpdates,
    join: async (user, link) => (await control('POST', 'telegram/join', { user, link })).outcome,
    status: async (chat, user) => (await api.getChatMember(chat, user)).status,
    // The new updates are exactly these, in grammY's filter queries. Returns what each holds.
    async expectUpdates(...queries) {
      const updates = await newUpdates();
      assert.equal(updates.length, queries.length, JSON.stringify(updates));
      return queries.map((query, i) => {
        assert.ok(new Context(updates[i], api, me).has(query), `${query}: ${JSON.stringify(updates[i])}`);
        return updates[i][query.split(':')[0]];
      });
    },
    async newChat(more = {}) {
      const { id } = await control('POST', 'telegram/chats', { user: owner, title: 'Club', ...more });
      await setMember(id, bot, 'administrator', allRights);
      return id;
    },
  };
}

async function checkPermissions({ api, bot, owner, person, controlChat, setMember, expectUpdates, newChat, status, join }) {
  const early = await person();
  const chat = await newChat({ people: [early] });
  const [added] = await expectUpdates('my_chat_member');
  assert.deepEqual([added.chat.type, added.from.id, added.old_chat_member.status], ['channel', owner, 'left']);
  assert.deepEqual([added.new_chat_member.can_post_messages, added.new_chat_member.can_edit_messages], [true, false]);
  assert.equal(await status(chat, early), 'member');
  assert.equal(await api.getChatMemberCount(chat), 3);
  assert.deepEqual((await api.getChatAdministrators(chat)).map((m) => [m.user.id, m.status]), [[owner, 'creator'], [bot, 'administrator']]);
  await controlChat(chat, 'PUT', '', { title: 'Salon', username: 'salon' });
  await expectUpdates('channel_post:new_chat_title');
  assert.equal((await api.getChat('@salon')).title, 'Salon');
  const { message_id: post } = await api.sendMessage('@salon', 'Hello');
  const { invite_link: link } = await api.createChatInviteLink(chat);

  await setMember(chat, bot, 'administrator', []);
  assert.equal((await expectUpdates('my_chat_member'))[0].new_chat_member.can_invite_users, false);
  await assertRejected(api.sendMessage(chat, 'Hello'), 'need administrator rights in the channel chat');
  await assertRejected(api.editMessageText(chat, post, 'Bye'), "message can't be edited");
  await assertRejected(api.createChatInviteLink(chat), 'not enough rights to manage chat invite link');
  await assertRejected(api.approveChatJoinRequest(chat, early), 'not enough rights to manage chat join requests');
  await assertRejected(api.banChatMember(chat, early), 'not enough rights to restrict/unrestrict chat member');
  await api.leaveChat(chat);
  assert.equal(await join(await person(), link), 'expired');
  await assertRejected(api.sendMessage(chat, 'Hello'), 'bot is not a member of the channel chat', 403);
  await setMember(chat, bot, 'kicked');
  await assertRejected(api.getChat(chat), 'bot was kicked from the channel chat', 403);
  await expectUpdates('my_chat_member', 'my_chat_member');
}

async function checkJoining({ api, owner, person, controlChat, setMember, expectUpdates, newChat, status, join }) {
  const [chat, ann, bob, eve] = [await newChat(), await person(), await person(), await person()];
  await assertRejected(api.createChatInviteLink(chat, { creates_join_request: true, member_limit: 1 }), "member limit can't be specified");
  const { invite_link: link } = await api.createChatInviteLink(chat, { creates_join_request: true });
  await assertRejected(api.sendMessage(ann, 'Hello'), 'chat not found');
  assert.deepEqual([await join(ann, link), await join(bob, link)], ['requested', 'requested']);
  const [, request] = await expectUpdates('my_chat_member', 'chat_join_request', 'chat_join_request');
  assert.deepEqual([request.user_chat_id, request.invite_link.invite_link], [ann, link]);
  await api.sendMessage(ann, 'One moment');
  await api.declineChatJoinRequest(chat, ann);
  await assertRejected(api.sendMessage(ann, 'Sorry'), "bot can't initiate conversation with a user", 403);
  await assertRejected(api.approveChatJoinRequest(chat, ann), 'HIDE_REQUESTER_MISSING');
  await controlChat(chat, 'POST', '/age', { seconds: 300 });
  await assertRejected(api.sendMessage(bob, 'One moment'), "bot can't initiate conversation with a user", 403);
  await api.approveChatJoinRequest(chat, bob);
  await assertRejected(api.approveChatJoinRequest(chat, bob), 'USER_ALREADY_PARTICIPANT');
  await expectUpdates(); // the bot has not asked for chat_member

  await api.getUpdates({ allowed_updates: ['message', 'my_chat_member', 'chat_member'] });
  await setMember(chat, eve, 'member');
  await api.banChatMember(chat, bob);
  assert.equal(await join(bob, link), 'expired');
  await api.unbanChatMember(chat, bob, { only_if_banned: true });
  await api.unbanChatMember(chat, eve, { only_if_banned: true });
  assert.equal(await join(bob, link), 'requested');
  await api.approveChatJoinRequest(chat, bob);
  const changes = await expectUpdates('chat_member', 'chat_member', 'chat_member', 'chat_member');
  assert.deepEqual(changes.map((c) => [c.new_chat_member.user.id, c.new_chat_member.status, c.invite_link?.invite_link]),
    [[eve, 'member', undefined], [bob, 'kicked', undefined], [bob, 'left', undefined], [bob, 'member', link]]);
  await api.unbanChatMember(chat, bob);
  assert.equal(await status(chat, bob), 'left');
  await setMember(chat, eve, 'administrator');
  await assertRejected(api.banChatMember(chat, eve), 'user is an administrator of the chat');
  await assertRejected(api.banChatMember(chat, owner), "can't remove chat owner");
  assert.ok((await api.revokeChatInviteLink(chat, link)).is_revoked);
  assert.equal(await join(ann, link), 'expired');
  const { invite_link: single } = await api.createChatInviteLink(chat, { member_limit: 1 });
  assert.deepEqual([await join(ann, single), await join(bob, single)], ['member', 'expired']);
}

async function checkPosting({ api, controlChat, newChat }) {
  const chat = await newChat();
  const poster = (url) => ({ link_preview_options: { url, prefer_large_media: true, show_above_text: true } });
  const first = await api.sendMessage(chat, 'One', { ...poster('https://x.org/1'), reply_markup: { inline_keyboard: [[{ text: 'Buy', url: 'https://x.org' }]] } });
  assert.deepEqual([first.message_id, first.from, first.sender_chat.id, first.link_preview_options.url], [1, undefined, chat, 'https://x.org/1']);
  await controlChat(chat, 'POST', '/posts', { text: 'By hand' });
  assert.equal((await api.sendMessage(chat, 'Two')).message_id, 3);
  assert.equal((await api.editMessageText(chat, 1, 'One', poster('https://x.org/1'))).reply_markup, undefined);
  await assertRejected(api.editMessageText(chat, 1, 'One', poster('https://x.org/1')), 'message is not modified');
  await api.editMessageText(chat, 1, 'One', poster('https://x.org/2'));
  await assertRejected(api.editMessageText(chat, 2, 'Mine'), "message can't be edited");
  await assertRejected(api.deleteMessage(chat, 2), "message can't be deleted");
  await controlChat(chat, 'DELETE', '/posts/3');
  await assertRejected(api.editMessageText(chat, 3, 'Three'), 'message to edit not found');
  await controlChat(chat, 'POST', '/age', { seconds: 48 * 3600 });
  await assertRejected(api.deleteMessage(chat, 1), "message can't be deleted");
  await api.editMessageText(chat, 1, 'Over');
  await api.deleteMessage(chat, (await api.sendMessage(chat, 'Four')).message_id);
}

async function checkUpgrade({ api, owner, person, newUpdates, expectUpdates, newChat, status }, control) {
  const [ann, bob] = [await person(), await person()];
  const group = await newChat({ kind: 'group', people: [ann, bob] });
  await api.banChatMember(group, bob);
  assert.equal(await status(group, bob), 'left');
  await assertRejected(api.unbanChatMember(group, bob), 'method is available only in supergroup and channel chats');
  await newUpdates();
  const { chat } = await control('POST', 'telegram/groups/upgrade', { user: owner, chat: group });
  const [, gone] = await expectUpdates('my_chat_member', 'message:migrate_to_chat_id', 'message:migrate_from_chat_id');
  assert.equal(gone.migrate_to_chat_id, chat);
  await assert.rejects(api.banChatMember(group, ann), { error_code: 400, parameters: { migrate_to_chat_id: chat } });
  assert.equal(await status(chat, ann), 'member');
}

export async function checkChannels(sandbox, control) {
  const world = await setUp(sandbox, control);
  await control('PUT', 'settings', { telegram_per_second: 0, telegram_chat_per_second: 0, telegram_time_scale: 100 });
  for (const part of [checkPermissions, checkJoining, checkPosting, checkUpgrade]) await part(world, control);

  await control('PUT', 'settings', { telegram_group_per_minute: 1, telegram_time_scale: 1 });
  const chat = await world.newChat();
  await world.api.sendMessage(chat, 'One');
  await assert.rejects(world.api.sendMessage(chat, 'Two'), (e) => e.error_code === 429 && e.parameters.retry_after > 0);
}
