// Validates a ticket's code on the device. The format is that of domain/tickets/ticket_code.hpp.
const DIGITS = '0123456789ABCDEFGHJKMNPQRSTVWXYZ';
const LENGTH = 127;
const PAYLOAD_SIZE = 15; // bytes before the signature
// A handheld scanner presses keys, so a Russian or Ukrainian layout turns its letters into these.
const CYRILLIC = 'ЙЦУКЕНГШЩЗФЫІВАПРОЛДЯЧСМИТЬ';
const LATIN = 'QWERTYUIOPASSDFGHJKLZXCVBNM';

// `text` is the code, or the URL that ends in the code. Returns null for anything else.
export function parseTicketCode(text) {
  const code = text.replace(/\s/g, '').slice(-LENGTH).toUpperCase().replace(/./g, c => LATIN[CYRILLIC.indexOf(c)] ?? c)
    .replace(/O/g, '0').replace(/[IL]/g, '1');
  if (code.length !== LENGTH || [...code].some(c => !DIGITS.includes(c))) return null;
  const bits = [...code].map(c => DIGITS.indexOf(c).toString(2).padStart(5, '0')).join('');
  const bytes = Uint8Array.from(bits.match(/.{8}/g), byte => parseInt(byte, 2));
  if (bytes[0] !== 1 || !bits.endsWith('000')) return null;
  const numbers = new DataView(bytes.buffer);
  return { code, bytes, key: bytes[1], show: numbers.getUint32(2), number: numbers.getUint32(6), kind: bytes[10], issue: bytes[11] };
}

// Returns `isSigned(read, keyInBase64)`. Browsers older than Safari 17 and Chrome 137 get the library at `fallback`.
export async function createSignatureVerifier(fallback) {
  const importKey = key => crypto.subtle.importKey('raw', key, 'Ed25519', false, ['verify']);
  const basePoint = new Uint8Array(32).fill(0x66).fill(0x58, 0, 1); // any valid key works for feature detection
  const verify = await importKey(basePoint).then(
    () => async (signature, payload, key) => crypto.subtle.verify('Ed25519', await importKey(key), signature, payload),
    async () => (await import(fallback)).verifyAsync);
  return ({ bytes }, key) =>
    verify(bytes.slice(PAYLOAD_SIZE), bytes.slice(0, PAYLOAD_SIZE), Uint8Array.from(atob(key), c => c.charCodeAt(0))).catch(() => false);
}

// Returns { verdict, name, kind, first, read }. `read`, the parsed code, is set if it is genuine and for this venue.
export async function validateTicket(text, scanStore, isSigned) {
  const read = parseTicketCode(text);
  if (!read) return { verdict: 'garbage' };
  const { keys, show, ticket_types } = scanStore.list;
  if (!keys[read.key] || !await isSigned(read, keys[read.key])) return { verdict: 'forged' };
  if (read.show !== show) return { verdict: 'other_show' };
  if (scanStore.list.stream_kinds?.includes(read.kind)) return { verdict: 'stream_only', kind: ticket_types[read.kind] };
  const known = scanStore.tickets.get(read.number);
  const isNewer = !known || (known.issue > 0 && read.issue > known.issue); // sold or transferred since the last list
  const first = scanStore.firstEntryToday(read.number);
  let verdict = isNewer ? 'new' : 'in';
  if (known?.issue === 0) verdict = 'returned';
  else if (known && read.issue < known.issue) verdict = 'replaced';
  else if (first) verdict = 'duplicate';
  return { verdict, name: isNewer ? '' : known.name, kind: ticket_types[read.kind], first, read };
}
