// WebSocket gateway: all clients are connected to the primary. Start it on several hosts, behind HAProxy.
import { createHash } from 'node:crypto';
import { createServer } from 'node:http';
import { setInterval as every } from 'node:timers/promises';
import { Member } from 'coordinator-client';

const [instance, port] = process.argv.slice(2);
const clients = new Set();
let primary = false;

const server = createServer((request, response) => response.writeHead(426).end());
server.on('upgrade', (request, socket) => {
  socket.on('error', () => socket.destroy()).on('close', () => clients.delete(socket)).resume();
  if (!primary) return socket.end('HTTP/1.1 503 Standby\r\n\r\n');
  const key = `${request.headers['sec-websocket-key']}258EAFA5-E914-47DA-95CA-C5AB0DC85B11`;
  socket.write('HTTP/1.1 101 Switching Protocols\r\nUpgrade: websocket\r\nConnection: Upgrade\r\n'
    + `Sec-WebSocket-Accept: ${createHash('sha1').update(key).digest('base64')}\r\n\r\n`);
  clients.add(socket);
});
server.listen(port, '127.0.0.1');

const member = new Member('gateway', instance);
await member.run(async ({ epoch, signal }) => {
  primary = true;
  try {
    for await (const _ of every(100, undefined, { signal })) {
      const text = JSON.stringify({ epoch, time: Date.now() }); // clients ignore an epoch below the last they saw
      for (const client of clients) client.write(Buffer.concat([Buffer.from([0x81, text.length]), Buffer.from(text)]));
    }
  } finally {
    primary = false;
    for (const client of clients) client.destroy(); // they connect again, to the next primary
  }
});
server.close();
