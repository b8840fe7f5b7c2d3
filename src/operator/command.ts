import { Command, InvalidArgumentError, Option } from 'commander';
import { wholeNumber } from '../runtime/cli/option-values.ts';
import { type ListenAddress, parseListenAddress } from '../runtime/listen-address.ts';
import { LOG_LEVELS } from '../runtime/log-level.ts';
import type { OperatorArguments, SidecarMode } from './operator-config.ts';
import type { WebhookTarget } from './webhook/webhook-config.ts';

const WORKERS_MAX = 64;
const WEBHOOK_ADDRESS = ':9443';
/** A reconcile mostly waits for the API server. */
const WORKERS_DEFAULT = 8;
const UPGRADES_DEFAULT = 5;
const UPGRADES_MAX = 10_000;

/** Defines `quorate operator`, which runs in a Deployment, or outside the cluster with a kubeconfig. */
export function operatorCommand(): Command {
  const command = new Command('operator').description(
    'run the operator, which reconciles EtcdCluster resources and reports their status',
  );
  for (const option of [...scopeOptions(), ...agentOptions(), ...webhookOptions(), ...processOptions()]) {
    command.addOption(option);
  }
  return command.addHelpText('after', HELP).action(async (options: OperatorArguments) => {
    const { runOperatorCommand } = await import('./main.ts');
    process.exitCode = await runOperatorCommand(options);
  });
}

function scopeOptions(): readonly Option[] {
  return [
    new Option(
      '--namespaces <list>',
      'comma-separated namespaces to watch instead of all; no ClusterRole is needed in this mode',
    )
      .env('QUORATE_NAMESPACES')
      .argParser(parseNamespaces),
    new Option(
      '--kubeconfig <file>',
      'path to a kubeconfig file; defaults to $KUBECONFIG, the Pod’s ServiceAccount or ~/.kube/config',
    ),
    new Option(
      '--secrets-role <name>',
      'ClusterRole that lets the operator manage Secrets in a namespace; named in the kubectl command that the operator suggests if it lacks this access',
    ).env('QUORATE_SECRETS_ROLE'),
    new Option(
      '--service-account <name>',
      'ServiceAccount that the operator runs as; named in the kubectl command that the operator suggests if it lacks access to Secrets',
    ).env('POD_SERVICE_ACCOUNT'),
    new Option('--workers <n>', 'number of clusters to reconcile concurrently')
      .argParser(wholeNumber(1, WORKERS_MAX))
      .default(WORKERS_DEFAULT)
      .env('QUORATE_WORKERS'),
    new Option(
      '--concurrent-upgrades <n>',
      'number of clusters whose Pods are replaced at once after the operator has changed; 0 starts none',
    )
      .argParser(wholeNumber(0, UPGRADES_MAX))
      .default(UPGRADES_DEFAULT)
      .env('QUORATE_CONCURRENT_UPGRADES'),
  ];
}

function agentOptions(): readonly Option[] {
  return [
    new Option(
      '--agent-image <image>',
      'agent image, including the tag; in a Deployment, the same as the operator image',
    )
      .env('QUORATE_AGENT_IMAGE')
      .makeOptionMandatory(),
    new Option('--agent-image-pull-policy <policy>', 'pull policy for the agent image')
      .choices(['Always', 'IfNotPresent', 'Never'])
      .default('IfNotPresent')
      .env('QUORATE_AGENT_IMAGE_PULL_POLICY'),
    new Option(
      '--cluster-domain <domain>',
      'Kubernetes cluster DNS domain; "auto" detects it by resolving the API server’s Service name',
    )
      .default('auto')
      .env('QUORATE_CLUSTER_DOMAIN'),
    new Option(
      '--sidecar-mode <mode>',
      'type of sidecar container for the agent; "auto" uses native sidecars on Kubernetes 1.32 and later',
    )
      .choices(['auto', 'native', 'ordinary'] satisfies SidecarMode[])
      .default('auto')
      .env('QUORATE_SIDECAR_MODE'),
  ];
}

function webhookOptions(): readonly Option[] {
  return [
    new Option('--webhook', 'enable the validating admission webhook (see docs/install/installation.md)'),
    new Option('--webhook-bind-address <address>', 'address on which the webhook serves HTTPS')
      .env('QUORATE_WEBHOOK_BIND_ADDRESS')
      .argParser(parseWebhookAddress)
      .default(parseWebhookAddress(WEBHOOK_ADDRESS), WEBHOOK_ADDRESS),
    new Option(
      '--webhook-service <name or url>',
      'how the API server reaches the webhook: a Service in the namespace of the leader election Lease, or https://HOST:PORT; defaults to the Lease name followed by "-webhook"',
    )
      .env('QUORATE_WEBHOOK_SERVICE')
      .argParser(parseWebhookTarget),
  ];
}

function processOptions(): readonly Option[] {
  return [
    new Option(
      '--no-leader-elect',
      'disable leader election; only safe if no other operator ever runs at the same time',
    ),
    new Option(
      '--lease-namespace <namespace>',
      'namespace of the leader election Lease; defaults to the Pod’s namespace, or "default"',
    ).env('POD_NAMESPACE'),
    new Option(
      '--lease-name <name>',
      'name of the leader election Lease; only one operator per Lease is active at a time',
    )
      .default('quorate-operator')
      .env('QUORATE_LEASE_NAME')
      .argParser(parseLeaseName),
    new Option(
      '--pod-uid <uid>',
      'UID of the operator’s Pod, whose restarted container then resumes the Lease',
    ).env('QUORATE_POD_UID'),
    listenOption('--metrics-bind-address <address>', 'address that serves /metrics; 0 disables it', ':8080'),
    listenOption(
      '--health-probe-bind-address <address>',
      'address that serves /healthz and /readyz; 0 disables them',
      ':8081',
    ),
    new Option('--log-level <level>', 'minimum level to log')
      .choices([...LOG_LEVELS])
      .default('info')
      .env('QUORATE_LOG_LEVEL'),
  ];
}

function listenOption(flags: string, description: string, fallback: string): Option {
  return new Option(flags, description)
    .argParser(parseBindAddress)
    .default(parseBindAddress(fallback), fallback);
}

/** Parses a bind address. As in Kubernetes components, "0" disables the server. */
function parseBindAddress(text: string): ListenAddress | undefined {
  const address = parseListenAddress(text);
  if (address === undefined && text !== '0') {
    throw new InvalidArgumentError(
      'Specify a port such as :8080, an address with a port, or 0 to disable the server.',
    );
  }
  return address;
}

function parseWebhookAddress(text: string): ListenAddress {
  const address = parseListenAddress(text);
  if (address === undefined) {
    throw new InvalidArgumentError('Specify a port such as :9443, or an address with a port.');
  }
  return address;
}

/** A Service's name (RFC 1035 label). */
const SERVICE = /^[a-z]([-a-z0-9]{0,61}[a-z0-9])?$/;

function parseWebhookTarget(text: string): WebhookTarget {
  if (SERVICE.test(text)) {
    return { kind: 'service', name: text };
  }
  const url = URL.parse(text);
  if (url?.protocol !== 'https:') {
    throw new InvalidArgumentError('Specify a Service name, or a URL such as https://10.0.0.1:9443.');
  }
  return { kind: 'url', url };
}

/** A namespace name (RFC 1123 label). */
const NAMESPACE = /^[a-z0-9]([-a-z0-9]{0,61}[a-z0-9])?$/;

function parseNamespaces(text: string): readonly string[] {
  const names = text.split(',').map((name) => name.trim());
  const wrong = names.find((name) => !NAMESPACE.test(name));
  if (wrong !== undefined) {
    throw new InvalidArgumentError(`"${wrong}" is not a valid namespace name.`);
  }
  return [...new Set(names)];
}

/** A DNS subdomain (RFC 1123), the format of most object names. */
const OBJECT_NAME = /^(?=.{1,253}$)[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$/;

function parseLeaseName(text: string): string {
  if (!OBJECT_NAME.test(text)) {
    throw new InvalidArgumentError('Specify a name that consists of lowercase letters, digits, "-" and ".".');
  }
  return text;
}

const HELP = `
The operator never changes a cluster's etcd membership. It writes Kubernetes objects,
scales the StatefulSet, replaces Pods one at a time when their template changes, and updates the status. The
agents do everything else, even while no operator is running.

Exit status: 0 stopped by a signal; 1 failed to start, or failed to stop working after losing the Lease;
2 invalid usage.`;
