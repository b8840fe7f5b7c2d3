/** Defines the commands that take over an existing etcd cluster. */

import { Command, InvalidArgumentError, Option } from 'commander';
import type { PodTemplateSpec } from '../../api/types/pod-template-spec.ts';
import { mergeTemplate } from '../../resources/restore/cluster-template.ts';
import { parseJson } from '../../runtime/parse-json.ts';
import { outputOption } from '../../runtime/terminal/output-option.ts';
import { clusterCommand, lazily } from './define-command.ts';
import type { MigrateArguments } from './run-migrate.ts';

const MIGRATE_HELP = `
Without --plan, --cut-over or --abort, shows the progress of the migration.

--plan checks the source from a temporary Pod, and changes nothing else. It prints the commands that stop the manager of
the source, and the manifest of the new cluster. With -o yaml, only the manifest goes to stdout.

--cut-over releases the members of the source for removal, one at a time, and scales their StatefulSet down. For any
other source, it says which member to stop. If the command is interrupted, run it again.

After the migration, --service and --pod-names create the old Services again if they were deleted.

Examples:
  kubectl etcd migrate demo --plan --from statefulset/etcd
  kubectl etcd migrate demo --plan --endpoints https://10.0.0.5:2379 --ca-secret etcd-ca
  kubectl etcd migrate demo --cut-over --service etcd --pod-names
  kubectl etcd migrate demo --abort

Exit status: 0 success, 1 a check or a step failed, 2 usage error.`;

export function migrateCommand(): Command {
  const command = new Command('migrate')
    .description('take over a running etcd cluster without downtime')
    .argument('<name>', 'name of the new EtcdCluster')
    .addOption(
      new Option('--plan', 'check the source, and print the steps and the manifest').conflicts([
        'cutOver',
        'abort',
      ]),
    )
    .addOption(
      new Option('--cut-over', 'confirm the migration, and stop the members of the source').conflicts(
        'abort',
      ),
    )
    .option('--abort', 'remove the new members from the source');

  for (const option of planOptions()) {
    command.addOption(option.conflicts(['cutOver', 'abort']).implies({ plan: true }));
  }

  const forCutover = [
    new Option(
      '--service <name>',
      'make this Service of the source lead to the new members; can be repeated',
    ).argParser(collect),
    new Option('--pod-names', 'make the DNS names of the source Pods lead to the new members'),
  ];
  for (const option of forCutover) {
    command.addOption(option.conflicts(['plan', 'abort']).implies({ cutOver: true }));
  }

  return command
    .option('--yes', 'do not ask for confirmation', false)
    .addOption(outputOption())
    .addHelpText('after', MIGRATE_HELP)
    .action(lazily(async () => (await import('./run-migrate.ts')).runMigrate));
}

function planOptions(): readonly Option[] {
  return [
    new Option(
      '--from <kind/name>',
      'the StatefulSet or Service of the source, such as statefulset/etcd',
    ).argParser(workload),
    new Option(
      '--endpoints <urls>',
      'client URLs of the source, separated by commas (default: derived from --from)',
    ).argParser((text) => text.split(',')),
    new Option('--root-password-secret <name[:key]>', 'Secret with the password of root'),
    new Option(
      '--ca-secret <name>',
      'Secret with the CA of the source (ca.crt), and its key (tls.key or ca.key)',
    ),
    new Option(
      '--certificate-secret <name>',
      'Secret with a certificate for the new members, if you do not have the CA key',
    ),
    new Option('--client-certificate-secret <name>', 'Secret with a client certificate for the source'),
    new Option('--peer-auto-tls', 'the source runs with --peer-auto-tls'),
    new Option(
      '--backup <name>',
      'EtcdBackup whose store receives the backup of the source (default: a new PVC)',
    ),
    new Option('--image <image>', 'quorate image for the temporary Pod (default: the image of the operator)'),
    new Option(
      '--pod-template <json>',
      'spec.podTemplate for the temporary Pod and the new cluster (default: the pull Secrets and tolerations of the source)',
    ).argParser(parsePodTemplate),
  ];
}

function parsePodTemplate(text: string): PodTemplateSpec {
  const podTemplate = parseJson(text);
  const spec = mergeTemplate({ podTemplate });
  if (typeof spec === 'string' || spec.podTemplate === undefined) {
    const why = typeof spec === 'string' && podTemplate !== undefined ? `${spec}. ` : '';
    throw new InvalidArgumentError(
      `${why}Specify a JSON object, such as {"imagePullSecrets":[{"name":"mirror"}]}.`,
    );
  }
  return spec.podTemplate;
}

function collect(name: string, names: readonly string[] = []): readonly string[] {
  return [...names, name];
}

function workload(text: string): MigrateArguments['from'] {
  const [, kind, name] = /^(statefulsets?|sts|services?|svc)\/([-a-z0-9.]+)$/i.exec(text) ?? [];
  if (kind === undefined || name === undefined) {
    throw new InvalidArgumentError('Specify statefulset/NAME or service/NAME.');
  }
  return { kind: /^st/i.test(kind) ? 'StatefulSet' : 'Service', name };
}

const ADOPT_HELP = `
An EtcdCluster uses the PVCs data-NAME-0, data-NAME-1 and so on. This command binds the volumes of the specified PVCs
to PVCs with those names, in the specified order, and deletes the old PVCs. No data is copied or changed. Stop the old
etcd cluster first. You need the permission to update PersistentVolumes. If the command is interrupted, run it again.

Example:
  kubectl etcd adopt demo --pvc etcd-data-demo-0 --pvc etcd-data-demo-1 --pvc etcd-data-demo-2`;

export function adoptCommand(): Command {
  return clusterCommand(
    'adopt',
    'rename the PVCs of a stopped etcd cluster, so that an EtcdCluster can adopt their data',
  )
    .requiredOption('--pvc <name>', 'a PVC with the data of a member; repeat for each member', collect)
    .option('--yes', 'do not ask for confirmation', false)
    .addHelpText('after', ADOPT_HELP)
    .action(lazily(async () => (await import('./run-adopt.ts')).runAdopt));
}
