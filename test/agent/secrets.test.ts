/** An agent's secrets must never appear in its log, its HTTP responses or its error messages. */
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import type { RequestListener } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { before, describe, it, type TestContext } from 'node:test';
import type { KeyPair } from '../../src/adapters/pki/certificate-types.ts';
import { issueCa, issueLeaf } from '../../src/adapters/pki/x509-issuer.ts';
import { serveHttp } from '../support/http-origin.ts';
import { claimLoopbackAddresses } from '../support/loopback-address.ts';
import { aMountedSecret, tlsFilesOf } from '../support/mounted-secret.ts';

const ENTRY = join(import.meta.dirname, '..', '..', 'src', 'main.ts');
const DAY_MS = 86_400_000;
const TOKEN = 'eyJhbGciOiJub25lIn0.the-token-of-a-service-account';
const PASSWORD = 'correct-horse-battery-staple';
const ENDPOINTS = ['/livez', '/readyz', '/started', '/status', '/metrics', '/reach?ordinal=1', '/none'];

let ca: KeyPair;
let own: KeyPair;
let other: KeyPair;
before(async () => {
  ca = await issueCa('ca', Date.now(), DAY_MS);
  const leafRequest = {
    commonName: 'root',
    dnsNames: ['demo-0'],
    ipAddresses: [],
    usages: ['server', 'client'],
    lifeMs: DAY_MS,
  } as const;
  own = await issueLeaf(ca, leafRequest, Date.now());
  other = await issueLeaf(ca, leafRequest, Date.now());
});

/** Matches a decision that the agent made after querying the API. */
const DECIDED = /"decision":"(?!wait","reason":"EtcdNotAsking)/;

/** Returns every fragment of the secrets that is long enough to be recognizable. */
function needles(): readonly string[] {
  const keys = [ca, own, other].flatMap(({ key }) =>
    key.split('\n').filter((line) => line.length > 8 && !line.startsWith('-----')),
  );
  assert.ok(keys.length >= 6);
  return [TOKEN, PASSWORD, 'PRIVATE KEY', ...keys];
}

type Inputs = {
  readonly token?: string;
  readonly tls?: Readonly<Record<string, string>>;
  /** The API server's request handler. */
  readonly api?: RequestListener;
};

/** Runs an agent with these secrets until it has made a decision, and returns all its output and HTTP responses. */
async function collectOutput(
  t: TestContext,
  { token = TOKEN, tls, api = unauthorized }: Inputs,
): Promise<string> {
  const directory = await mkdtemp(join(tmpdir(), 'quorate-secrets-'));
  const addresses = await claimLoopbackAddresses();
  t.after(async () => {
    await addresses[Symbol.asyncDispose]();
    await rm(directory, { recursive: true });
  });
  const tokenFile = join(directory, 'token');
  await writeFile(tokenFile, token);
  const secret = await aMountedSecret(t);
  await secret.put(tls ?? tlsFilesOf(own, ca.certificate));
  const variables = {
    QUORATE_CLUSTER: 'demo',
    QUORATE_NAMESPACE: 'default',
    QUORATE_SERVICE: 'demo-peer',
    QUORATE_POD_NAME: 'demo-0',
    QUORATE_POD_UID: 'pod-0',
    QUORATE_POD_IP: addresses.of(0),
    QUORATE_HOST_TEMPLATE: `${addresses.prefix}1{ordinal}`,
    QUORATE_ETCD_VERSION: '3.6.16',
    QUORATE_VOLUME: directory,
    QUORATE_GATE: join(directory, 'run', 'etcd.yaml'),
    QUORATE_DNS_SERVERS: `${addresses.of(9)}:5353`,
    QUORATE_API_URL: await serveHttp(t, api),
    QUORATE_API_TOKEN_FILE: tokenFile,
    QUORATE_LOG_LEVEL: 'debug',
    QUORATE_PEER_SCHEME: 'https',
    QUORATE_CLIENT_SCHEME: 'https',
    QUORATE_TLS_CLIENT: secret.folder,
    QUORATE_TLS_PEER: secret.folder,
    QUORATE_TLS_AGENT: secret.folder,
    QUORATE_AGENT_CHANNEL: 'either',
    DATABASE_PASSWORD: PASSWORD,
  };
  return runOf(t, variables, `http://${addresses.of(0)}:2382`);
}

async function runOf(t: TestContext, variables: Record<string, string>, origin: string): Promise<string> {
  const agent = spawn(process.execPath, [ENTRY, 'agent'], {
    env: { PATH: process.env['PATH'], ...variables },
    stdio: ['ignore', 'pipe', 'pipe'],
    signal: t.signal,
    killSignal: 'SIGKILL',
  });
  agent.on('error', () => {});
  const stderr = text(agent.stderr);
  const ended = once(agent, 'exit');
  let logged = '';
  let decided = false;
  for await (const chunk of agent.stdout.setEncoding('utf8')) {
    if (logged === '') {
      waitAtGate(t, variables['QUORATE_GATE'] ?? '');
    }
    logged += chunk;
    if (!decided && DECIDED.test(logged)) {
      decided = true;
      const responses = await Promise.all(
        ENDPOINTS.map(async (endpoint) => (await fetch(`${origin}${endpoint}`)).text()),
      );
      logged += responses.join('\n');
      agent.kill('SIGTERM');
    }
  }
  assert.deepEqual(await ended, [0, null]);
  return logged + (await stderr);
}

/** Waits at the gate like etcd. Until that happens, the agent makes no requests. */
function waitAtGate(t: TestContext, gate: string): void {
  const etcd = spawn('cat', [gate], { stdio: 'ignore' });
  t.after(() => {
    etcd.kill('SIGKILL');
  });
}

const unauthorized: RequestListener = (_request, response) => {
  response.writeHead(401, { 'content-type': 'application/json' });
  response.end(
    '{"kind":"Status","status":"Failure","reason":"Unauthorized","message":"Unauthorized","code":401}',
  );
};

/** Returns a handler for a server or proxy that echoes the Authorization header. */
function echoing(status: number, bodyOf: (authorization: string) => string): RequestListener {
  return ({ headers }, response) => {
    response.writeHead(status, { 'content-type': 'application/json' });
    response.end(bodyOf(headers.authorization ?? 'none'));
  };
}

/** The inputs of each case, and the error that the agent must report. */
const CASES: Readonly<Record<string, () => readonly [inputs: Inputs, expectedError: RegExp]>> = {
  'the token is rejected': () => [{}, /HTTP 401/],
  'the token is not a valid header value': () => [{ token: `${TOKEN}\u0001\u{1F511}` }, /Invalid character/],
  'the token is echoed in an error response': () => [
    { api: echoing(400, (sent) => `bad request: ${sent}`) },
    /HTTP 400/,
  ],
  'the token is quoted in a Status': () => [
    { api: echoing(403, (sent) => JSON.stringify({ kind: 'Status', message: `denied: ${sent}` })) },
    /HTTP 403: denied: Bearer \(token\)/,
  ],
  'the token is echoed instead of JSON': () => [{ api: echoing(200, (sent) => sent) }, /JSON/],
  'the token is echoed in an object of the wrong shape': () => [
    { api: echoing(200, (sent) => JSON.stringify({ metadata: sent, spec: sent, data: sent })) },
    /\(metadata: expected Object; data: expected Object\)/,
  ],
  'the key belongs to another certificate': () => [
    { tls: tlsFilesOf(own, ca.certificate, other.key) },
    /tls\.key\b.*\btls\.crt/,
  ],
  'the key and the certificate are swapped': () => [
    { tls: tlsFilesOf({ certificate: own.key, key: own.certificate }, ca.certificate) },
    /tls\.crt .*no certificate/,
  ],
  'the CA file contains a key': () => [{ tls: tlsFilesOf(own, ca.key) }, /ca\.crt .*no certificate/],
};

describe('an agent with secrets', { concurrency: 2 }, () => {
  for (const [what, inputs] of Object.entries(CASES)) {
    it(`reveals none of them if ${what}`, async (t) => {
      const [secrets, expectedError] = inputs();
      const output = await collectOutput(t, secrets);
      assert.match(output, expectedError);
      assert.match(output, /quorate_agent_stage/);
      assert.deepEqual(
        needles().filter((needle) => output.includes(needle)),
        [],
      );
    });
  }
});
