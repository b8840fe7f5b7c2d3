/** Removes the operator and the CRDs from the cluster in KUBECONFIG. `FORCE=1` also deletes all etcd clusters. */
import { join } from 'node:path';
import { uninstall } from './cluster/uninstall.ts';
import { runCommand } from './run-command.ts';

/** A backstop, because kubectl enforces its own timeouts. */
const KUBECTL_TIMEOUT_MS = 15 * 60_000;

const program = process.env['KUBECTL'] ?? 'kubectl';
const folder = join(import.meta.dirname, '..', 'manifests');
const manifests = { operator: join(folder, 'install.yaml'), admission: join(folder, 'admission.yaml') };
const result = uninstall(
  (args) => {
    const { code, stdout, stderr } = runCommand([program, ...args], { timeoutMs: KUBECTL_TIMEOUT_MS });
    return code === 0 ? { ok: true, output: stdout } : { ok: false, stderr: stderr.trim() };
  },
  manifests,
  process.env['FORCE'] === '1',
);
if (result.kind === 'refused') {
  process.stderr.write(`The operator was not uninstalled: ${result.why}\n`);
  process.exitCode = 1;
}
