import assert from 'node:assert/strict';
import { once } from 'node:events';
import { connect } from 'node:net';
import { describe, it } from 'node:test';
import { trackOutboundSockets } from '../../src/runtime/outbound-sockets.ts';
import { fullListener } from '../support/full-listener.ts';
import { serveTcp } from '../support/http-origin.ts';

const HOST = '127.0.0.1';
/** Longer than any request waits for its response. */
const LONG_MS = 60_000;

describe('an outbound connection', () => {
  it('is aborted if connecting takes too long', async (t) => {
    const port = await fullListener(t, HOST);
    using _tracker = trackOutboundSockets();
    t.mock.timers.enable({ apis: ['setTimeout'] });
    const socket = connect({ host: HOST, port });
    const failed = assert.rejects(once(socket, 'connect'), /aborted/);
    t.mock.timers.tick(LONG_MS);
    await failed;
  });

  it('is not affected after it is established', async (t) => {
    const origin = await serveTcp(t, (accepted) => accepted.pipe(accepted));
    using _tracker = trackOutboundSockets();
    t.mock.timers.enable({ apis: ['setTimeout'] });
    const socket = connect({ host: HOST, port: Number(new URL(origin).port) });
    await once(socket, 'connect');
    t.mock.timers.tick(LONG_MS);
    socket.write('still here');
    assert.equal(String(await once(socket, 'data')), 'still here');
    socket.destroy();
  });

  it('is closed by end(), whether it is established, connecting, or opened later', async (t) => {
    using tracker = trackOutboundSockets();
    const port = Number(new URL(await serveTcp(t)).port);
    const made = connect({ host: HOST, port });
    await once(made, 'connect');
    const hanging = connect({ host: HOST, port: await fullListener(t, HOST) });
    const failed = once(hanging, 'error');
    const closed = once(made, 'close');
    tracker.end();
    await Promise.all([failed, closed]);
    const late = connect({ host: HOST, port });
    await assert.rejects(once(late, 'connect'), /aborted/);
  });

  it('is not tracked after the tracker is disposed', async (t) => {
    const tracker = trackOutboundSockets();
    tracker.end();
    tracker[Symbol.dispose]();
    const socket = connect({ host: HOST, port: Number(new URL(await serveTcp(t)).port) });
    await once(socket, 'connect');
    socket.destroy();
  });
});
