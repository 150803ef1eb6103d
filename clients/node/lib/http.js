'use strict';

const { readFile } = require('./builtins.js').fs.promises;
const { http, https } = require('./builtins.js');
const { isIP } = require('./builtins.js').net;
const { ownFirst, withheld } = require('./certificate.js');
const { isSocket, notHttp, socketPath } = require('./endpoints.js');
const { ConnectionClosedError } = require('./state-machine.js');

const MAX_RESPONSE = 1 << 20;
const MAX_TOKEN = 8192;
const MAX_IDLE = 60_000; // ms; a node closes a connection after 75 s, and a firewall may forget it
const RECALL_TEXT = '\r\n\r\n\r\n'; // for a node, the start of another request, which ends the wait of a long poll
const MIN_RECALL_WAIT = 5, MAX_RECALL_WAIT = 100; // ms
// OpenSSL's note "trusted for servers", in DER
const TRUSTED = Buffer.from('300c300a06082b06010505070301', 'hex');

/** Connection that is kept between requests, while the node and the files of TLS stay the same. */
class Connection {
  used = new WeakSet(); // sockets that have served a request
  recallWait = MIN_RECALL_WAIT; // by the time that the socket needed to open
  /** @type {{ base: string, options: object } | null} */
  route = null; // of the latest request
  tls = {}; // options of the agent
  #agent; #identity; #since;

  agent(url, [ca, cert, key]) {
    const identity = JSON.stringify([url.origin, ...[ca, cert, key].map((file) => file?.toString('latin1'))]);
    if (identity !== this.#identity || performance.now() - this.#since > MAX_IDLE) this.close();
    this.#identity = identity;
    this.#since = performance.now();
    const options = { keepAlive: true, maxSockets: 1 };
    const host = url.hostname.replace(/\.$/, ''); // a last dot is for the resolver only; TLS forbids it
    const name = isIP(host) || host.startsWith('[') ? {} : { servername: host };
    if (this.#agent) return this.#agent;
    const isTls = url.protocol === 'https:';
    // Verified even if NODE_TLS_REJECT_UNAUTHORIZED is 0.
    this.tls = isTls ? { ...name, ca: ca && anchors(ca), cert: ownFirst(cert, key), key, rejectUnauthorized: true } : {};
    return this.#agent = new (isTls ? https : http).Agent({ ...options, ...this.tls });
  }

  close() {
    this.#agent?.destroy();
    this.#agent = undefined;
  }
}

/** Marks the certificates as trusted. Otherwise OpenSSL accepts only a root, and no intermediate authority. */
function anchors(pem) {
  return String(pem).replace(/-----BEGIN CERTIFICATE-----([^-]*)-----END CERTIFICATE-----/g, (_, base64) => {
    const lines = Buffer.concat([Buffer.from(base64, 'base64'), TRUSTED]).toString('base64').replace(/.{1,64}/g, '$&\n');
    return `-----BEGIN TRUSTED CERTIFICATE-----\n${lines}-----END TRUSTED CERTIFICATE-----`;
  });
}

/**
 * Sends a request. Resolves to the status, the header Retry-After and the body. Reads the files of credentials each
 * time, so they can be replaced at any time.
 */
async function send(request, files, signal, connection = new Connection()) {
  const [ca, cert, key, token] = await Promise.all([
    files.ca ? readFile(files.ca) : files.connectionFile?.certificates(),
    ...[files.certificate, files.key].map((file) => (file ? readFile(file) : undefined)),
    files.tokenFile ? readToken(files.tokenFile) : files.connectionFile?.token(),
  ]);
  const body = JSON.stringify(request.body);
  const headers = { 'Content-Type': 'application/json' };
  if (token) headers.Authorization = `Bearer ${token}`;
  const local = isSocket(request.node) ? { socketPath: socketPath(request.node) } : null;
  const base = local ? 'http://localhost' : request.node, url = new URL(base + request.path);
  const agent = connection.agent(url, [ca, cert, key]), options = { ...local, method: 'POST', headers };
  connection.route = { base, options: { ...options, ...connection.tls } };
  return new Promise((resolve, reject) => {
    let responds = false, isRecalled = false;
    const began = performance.now(), hangUp = new AbortController();
    const call = (url.protocol === 'https:' ? https : http).request(
      url, { ...options, agent, signal: hangUp.signal },
      (response) => {
        const { socket, statusCode } = response;
        let text = '';
        responds = true;
        response.setEncoding('utf8');
        response.on('data', (part) => {
          text += part;
          if (text.length > MAX_RESPONSE) call.destroy(new Error('the response is too long'));
        });
        response.on('end', () => {
          // Some proxies close an idle connection with 408. After 401, its certificate may have expired.
          if (statusCode === 408 && connection.used.has(socket)) reject(new ConnectionClosedError());
          if (statusCode === 408 || statusCode === 401) connection.close();
          // After a recall, only a node is known to accept the empty lines.
          if (isRecalled && response.headers['long-poll'] !== 'recalled') connection.close();
          signal?.removeEventListener('abort', interrupt);
          connection.used.add(socket);
          resolve([statusCode, response.headers['retry-after'] ?? '', text]);
        });
        response.on('error', reject);
      },
    );
    // A node ends a recalled long poll, so that the next request needs no new connection. A proxy or an older node
    // doesn't, so this waits about as long as a new connection would need. A request that has timed out isn't recalled.
    const interrupt = () => {
      isRecalled = request.wait > 0 && signal.reason?.name === 'AbortError' && call.writableFinished && !responds;
      if (!isRecalled) return hangUp.abort(signal.reason);
      call.socket.write(RECALL_TEXT);
      const timer = setTimeout(() => hangUp.abort(signal.reason), connection.recallWait);
      return call.once('close', () => clearTimeout(timer));
    };
    if (signal?.aborted) interrupt();
    else signal?.addEventListener('abort', interrupt);
    call.once('finish', () => {
      const opening = Math.min(MAX_RECALL_WAIT, Math.max(MIN_RECALL_WAIT, performance.now() - began));
      if (!call.reusedSocket) connection.recallWait = opening;
    });
    call.on('error', (error) => {
      const closed = !responds && connection.used.has(call.socket) && ['ECONNRESET', 'EPIPE'].includes(error.code);
      if (error.code === 'HPE_INVALID_CONSTANT') reject(new Error(notHttp(request.node)));
      else if (cert && error.message.includes('certificate required')) reject(new Error(withheld(files.certificate)));
      else reject(closed ? new ConnectionClosedError() : error);
    });
    call.end(body);
  });
}

/** Errors don't contain the token, because they are logged. */
async function readToken(file) {
  const text = await readFile(file, 'utf8'), token = text.trim();
  if (text.length > MAX_TOKEN || !/^[!-~]+$/.test(token)) {
    throw new Error(`${file}: a token must have 1 to ${MAX_TOKEN} visible ASCII characters, without spaces`);
  }
  return token;
}

module.exports = { Connection, send };
