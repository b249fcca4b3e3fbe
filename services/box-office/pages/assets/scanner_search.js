// Finds tickets by name or number in the device's list, so that it works offline. Names match in any order and script,
// by the rules of the server's transliterate() and fold_spelling().
const MAX_MATCHES = 10;
const CYRILLIC = 'аеоинврлсктмдпубгзыфэіґ';
const LATIN = 'aeoinvrlsktmdpubgzyfeig';
const DIGRAPHS = { ж: 'zh', х: 'kh', ц: 'ts', ч: 'ch', ш: 'sh', щ: 'shch', ю: 'yu', я: 'ya', є: 'ye', ß: 'ss' };
const SPELLINGS = [[/kh/g, 'g'], [/shch|sch|sh/g, 'S'], [/zh/g, 'Z'], [/ch/g, 'C'], [/ph/g, 'f'], [/th/g, 't'], [/tz/g, 'ts'],
  [/x/g, 'ks'], [/nder/g, 'ndr'], [/[cq]/g, 'k'], [/w/g, 'v'], [/[jy]/g, 'i'], [/h/g, 'g'], [/i+[eo]/g, 'e'], [/([a-z])\1/g, '$1']];

const wordsOf = text => text.normalize('NFKD').toLowerCase().replace(/[\u0300-\u036f'`‘’ʼьъ]/g, '')
  .replace(/./g, c => DIGRAPHS[c] ?? LATIN[CYRILLIC.indexOf(c)] ?? c).split(/[\s,.#№-]+/).filter(Boolean);
const fold = word => SPELLINGS.reduce((text, [from, to]) => text.replace(from, to), word);

// As is_attendee_search() in domain/check_in/scanned_code_parser.hpp.
export const isSearch = text => text !== '' && new TextEncoder().encode(text).length <= 100 && !text.includes('/');

// Returns [number, ticket] of the valid tickets that match.
export function findTickets(text, tickets) {
  const typed = wordsOf(text).map(word => [word, fold(word)]);
  const matches = ([number, ticket]) => {
    ticket.words = ticket.words ?? wordsOf(ticket.name).flatMap(word => [word, fold(word)]);
    return typed.every(forms => forms[0] === String(number) || forms.some(form => ticket.words.some(word => word.startsWith(form))));
  };
  return typed.length === 0 ? [] : [...tickets].filter(entry => entry[1].issue > 0 && matches(entry)).slice(0, MAX_MATCHES);
}
