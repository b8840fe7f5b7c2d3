/** Builds the Go programs that tests and generators run, unless they are already cached. */
import { ensureGoTool, ensureOwnGoTool } from './ensure-go-tool.ts';
import { HELM, KUBE_SCORE, KUBECONFORM, LINEARIZABILITY, PROMTOOL } from './go-tools.ts';

for (const tool of [HELM, KUBECONFORM, KUBE_SCORE, PROMTOOL]) {
  await ensureGoTool(tool);
}
await ensureOwnGoTool(LINEARIZABILITY);
