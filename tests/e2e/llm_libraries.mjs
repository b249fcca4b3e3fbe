// llm_libraries.mjs SANDBOX: the vendors' SDKs call the sandbox's model, for
// tests/integration/test_client_libraries.py.
import assert from 'node:assert/strict';
import Anthropic from '@anthropic-ai/sdk';
import OpenAI from 'openai';

const [sandbox] = process.argv.slice(2);
const apiKey = 'sandbox-model-key-known-to-everyone';
const messages = [{ role: 'user', content: 'A post in Russian with {{price}}' }];
const schema = { type: 'object', properties: { text: { type: 'string' } }, required: ['text'], additionalProperties: false };

async function script(...answers) {
  const response = await fetch(`${sandbox}/control/model`, { method: 'POST', body: JSON.stringify({ answers }) });
  assert.equal(response.status, 201, await response.text());
}

// What both clients do alike. `sendRequest(options)` makes one request by a client with these options.
async function checkErrors(Sdk, sendRequest, { overloaded, noQuota }) {
  await assert.rejects(sendRequest({ apiKey: 'wrong' }), Sdk.AuthenticationError);
  await script({ error: 'rate_limit', retry_after: 7 }, { error: 'overloaded' }, { error: 'no_quota' });
  await assert.rejects(sendRequest(), (e) => e instanceof Sdk.RateLimitError && e.headers.get('retry-after') === '7');
  await assert.rejects(sendRequest(), (e) => e instanceof Sdk.InternalServerError && e.status === overloaded);
  await assert.rejects(sendRequest(), noQuota);
  await script({ error: 'rate_limit', retry_after: 0 });
  await sendRequest({ maxRetries: 1 });
}

async function checkOpenAi() {
  const client = (options) => new OpenAI({ apiKey, baseURL: `${sandbox}/model/v1`, maxRetries: 0, ...options });
  const sendRequest = (options) => client(options).chat.completions.parse({ model: 'any', messages,
    response_format: { type: 'json_schema', json_schema: { name: 'post', strict: true, schema } } });
  const { choices, usage } = await sendRequest();
  assert.match(choices[0].message.parsed.text, /Цена: \{\{price\}\}/);
  assert.ok(usage.prompt_tokens > 0 && usage.completion_tokens > 0);
  await script({ text: '{"te', ending: 'cut' }, { text: 'No.', ending: 'refusal' });
  await assert.rejects(sendRequest(), /length limit/);
  assert.equal((await sendRequest()).choices[0].message.refusal, 'No.');
  await checkErrors(OpenAI, sendRequest, { overloaded: 503, noQuota: { status: 429, code: 'insufficient_quota' } });

  const draw = () => client().images.generate({ model: 'any', prompt: 'A calm sea', size: '1024x1024' });
  assert.equal(Buffer.from((await draw()).data[0].b64_json, 'base64').readUInt16BE(0), 0xffd8);
  await script({ ending: 'refusal' });
  await assert.rejects(draw(), { status: 400, code: 'moderation_blocked' });
}

async function checkAnthropic() {
  const client = (options) => new Anthropic({ apiKey, baseURL: `${sandbox}/model`, maxRetries: 0, ...options });
  const sendRequest = (options) => client(options).messages.create({ model: 'any', max_tokens: 500, system: 'Be brief.', messages,
    output_config: { format: { type: 'json_schema', schema } } });
  const { content, usage, stop_reason: reason } = await sendRequest();
  assert.match(JSON.parse(content[0].text).text, /Цена: \{\{price\}\}/);
  assert.ok(reason === 'end_turn' && usage.input_tokens > 0 && usage.output_tokens > 0);
  await script({ ending: 'cut' }, { ending: 'refusal' });
  assert.deepEqual([(await sendRequest()).stop_reason, (await sendRequest()).stop_reason], ['max_tokens', 'refusal']);
  await assert.rejects(client().messages.create({ model: 'any', messages }, { timeout: 60_000 }), Anthropic.BadRequestError);
  await checkErrors(Anthropic, sendRequest, { overloaded: 529, noQuota: (e) => e.status === 402 && e.error.error.type === 'billing_error' });
}

await checkOpenAi();
await checkAnthropic();
console.log('openai and @anthropic-ai/sdk read the answers and the errors of the sandbox');
