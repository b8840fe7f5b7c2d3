/** Writes to etcd with the settings of the connection Secret that is mounted in the working directory. */
import { readFileSync } from 'node:fs';
import { setTimeout as delay } from 'node:timers/promises';
import { Etcd3 } from 'etcd3';

const text = (key: string): string => readFileSync(key, 'utf8');
const client = new Etcd3({
  hosts: text('endpoint'),
  credentials: {
    rootCertificate: readFileSync('ca.crt'),
    certChain: readFileSync('tls.crt'),
    privateKey: readFileSync('tls.key'),
  },
  defaultCallOptions: () => ({ deadline: Date.now() + 5_000 }),
});
for (;;) {
  const result = await client
    .put('/app/node')
    .value('x')
    .then(() => 'written', String);
  process.stdout.write(`${result}\n`);
  await delay(500);
}
