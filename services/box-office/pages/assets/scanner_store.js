// The scanner's offline store: the last ticket list from the server and the device's own scans, both in IndexedDB.
//
// A scan is stored before its colour is shown, and stays unsent until the server has answered for it. So after a
// reload or a lost response the scan is sent again under the same id, which the server stores once.
const BATCH_SIZE = 200; // scans in a request
const REQUEST_TIMEOUT = 20_000; // ms
const MAX_CLOCK_SKEW = 60; // s

const toPromise = request => new Promise((resolve, reject) => {
  request.onsuccess = () => resolve(request.result);
  request.onerror = () => reject(request.error);
});

function newId() {
  const hex = [...crypto.getRandomValues(new Uint8Array(16))].map(byte => byte.toString(16).padStart(2, '0')).join('');
  return hex.replace(/(.{8})(.{4}).(.{3}).(.{3})/, '$1-$2-4$3-8$4-');
}

export class ScanStore {
  // `changed()` is called when there is something new to show; `answered(scan, verdict)` for each verdict of the server.
  constructor(link, changed, answered) {
    Object.assign(this, { link, changed, answered, scans: [], list: null, isOnline: true, isClosed: false, isKept: true });
    this.index();
  }

  async load() {
    const stored = await this.inStore('readonly', store => store.getAll());
    if (!this.isKept) return;
    this.scans = stored.filter(one => one.scan_id).sort((a, b) => a.at - b.at);
    this.list = stored.find(one => one.tickets) ?? null;
    this.index();
  }

  // Without IndexedDB the scanner still works until the page is closed. Safari drops connections, so each use opens
  // one.
  async inStore(mode, use) {
    try {
      const opening = indexedDB.open(this.link);
      opening.onupgradeneeded = () => opening.result.createObjectStore('kept');
      const database = await toPromise(opening);
      const transaction = database.transaction('kept', mode);
      const request = use(transaction.objectStore('kept'));
      database.close(); // after the transaction
      await new Promise((resolve, reject) => Object.assign(transaction, { oncomplete: resolve, onabort: reject }));
      return request?.result;
    } catch {
      this.isKept = false;
      return undefined;
    }
  }

  save(scans) {
    return this.inStore('readwrite', store => scans.forEach(scan => store.put(scan, scan.scan_id)));
  }

  // `entries` has each ticket's first entry of today at any entrance.
  index() {
    const { tickets = [], entries = [], entrances, entrance, opens_at: opensAt = 0 } = this.list ?? {};
    this.scans = this.scans.filter(scan => scan.at >= (opensAt - MAX_CLOCK_SKEW) * 1000); // the show may have been postponed
    // A list requested after a scan was sent overrides that scan, because staff may have undone the check-in.
    const isNewerThanList = scan => scan.code || !(scan.sentAt < this.list?.requestedAt);
    const undone = new Set(this.scans.filter(scan => scan.isUndone && isNewerThanList(scan)).map(scan => scan.number));
    this.tickets = new Map(tickets.map(([number, issue, name]) => [number, { issue, name }]));
    this.entries = new Map(entries.filter(([number, seconds]) => this.isToday(seconds * 1000) && !undone.has(number))
      .map(([number, seconds, ordinal]) => [number, { at: seconds * 1000, entrance: entrances[ordinal] }]));
    for (const { number, at, is_admitted: isAdmitted, first } of this.scans.filter(scan => this.isToday(scan.at) && isNewerThanList(scan)))
      if ((isAdmitted || first) && !this.entries.has(number)) this.entries.set(number, first ?? { at, entrance });
  }

  // Midnight may have passed since index().
  firstEntryToday(number) {
    const entry = this.entries.get(number);
    return entry && this.isToday(entry.at) ? entry : undefined;
  }

  // The list says when the show's days begin, so neither a network nor the device's time zone is needed.
  dayOf(at) { return (this.list?.day_starts ?? []).filter(start => start * 1000 <= at).length; }
  isToday(at) { return this.dayOf(at) === this.dayOf(this.now()); }

  // By the server's clock, in ms.
  now() { return Date.now() + (this.list?.clockDifference ?? 0); }
  isOpen() { return Boolean(this.list) && this.now() <= this.list.closes_at * 1000; }
  unsent() { return this.scans.filter(scan => scan.code); }

  count() {
    const valid = [...this.tickets].filter(([, ticket]) => ticket.issue > 0).map(([number]) => number);
    return [this.entries.size, new Set([...valid, ...this.entries.keys()]).size];
  }

  // A scan keeps its `code` until it is sent (see unsent()). A manual check-in has none, so its number stands in.
  async add({ code, number }, isAdmitted) {
    const scan = { scan_id: newId(), code: code ?? number, isManual: !code, number, is_admitted: isAdmitted, at: this.now() };
    this.scans.push(scan);
    if (isAdmitted) this.entries.set(number, { at: scan.at, entrance: this.list.entrance });
    await this.save([scan]);
    return scan;
  }

  async undo(scan) {
    Object.assign(scan, { code: scan.number, is_admitted: false, isUndone: true });
    this.index();
    await this.save([scan]);
  }

  // Returns null if the server did not respond. It responds 404 or 413 for a link that is no longer active.
  async ask(path, options) {
    const stop = new AbortController();
    const timer = setTimeout(() => stop.abort(), REQUEST_TIMEOUT);
    try {
      const response = await fetch(this.link + path, { ...options, cache: 'no-store', credentials: 'omit', redirect: 'error', signal: stop.signal });
      const body = response.status === 304 ? {} : await response.json(); // a captive portal's page does not count as a response
      this.isOnline = [200, 304, 404, 413].includes(response.status);
      return this.isOnline ? { status: response.status, headers: response.headers, body } : null;
    } catch {
      this.isOnline = false;
      return null;
    } finally {
      clearTimeout(timer);
    }
  }

  async refresh() {
    const startedAt = Date.now();
    const response = await this.ask('/list', { headers: this.list ? { 'If-None-Match': this.list.tag } : {} });
    if (response?.status === 200) this.list = { ...response.body, tag: response.headers.get('ETag'), clockDifference: this.list?.clockDifference };
    if (response) this.isClosed = response.status === 404;
    if (response && this.list) {
      // Date has whole seconds. A slow response says little about the clock.
      if (this.list.clockDifference === undefined || Date.now() - startedAt < 2000)
        this.list.clockDifference = Date.parse(response.headers.get('Date')) + 500 - (startedAt + Date.now()) / 2 || 0;
      this.list.listedAt = this.now();
      if ([200, 304].includes(response.status)) this.list.requestedAt = startedAt;
    }
    if (this.list && !this.isOpen()) this.isClosed = true;
    if (this.isClosed) this.list = null; // the names leave the device
    this.index();
    await this.inStore('readwrite', store => (this.list ? store.put(this.list, 'list') : store.delete('list')));
    this.changed();
  }

  // One request at a time. `answered` may take an entry back; that scan is then sent once more.
  async send() {
    if (this.isSending) return;
    this.isSending = true;
    for (let batch; (batch = this.unsent().slice(0, BATCH_SIZE)).length > 0;) {
      const scans = batch.map(({ scan_id, code, number, isManual, isUndone, is_admitted, at }) =>
        ({ scan_id, ...(isManual ? { number, is_undone: isUndone } : { code }), is_admitted, scanned_at: new Date(at).toISOString() }));
      const response = await this.ask('/scans', { method: 'POST', headers: { 'Content-Type': 'application/json' }, body: JSON.stringify({ scans }) });
      if (response?.status !== 200 || response.body.scans?.length !== batch.length) break;
      response.body.scans.forEach((verdict, ordinal) => {
        const scan = batch[ordinal];
        if (verdict.first_at) scan.first = { at: Date.parse(verdict.first_at), entrance: verdict.first_entrance };
        this.answered(scan, verdict);
        scan.sentAt = Date.now();
        if (scan.is_admitted === scans[ordinal].is_admitted) delete scan.code;
      });
      this.index();
      await this.save(batch);
    }
    this.isSending = false;
    this.changed();
  }
}
