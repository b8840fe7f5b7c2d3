/** Defines the commands that report on a cluster and change nothing. */

import { Command } from 'commander';
import { outputOption } from '../../runtime/terminal/output-option.ts';
import { clusterCommand, lazily } from './define-command.ts';

const STATUS_HELP = `
Examples:
  kubectl etcd status
  kubectl etcd status demo --watch
  kubectl etcd status -o json | jq '.clusters[] | select(.ready < .size) | .name'

Exit status: 0 the status was printed, 1 the status could not be read, 2 usage error.`;

export function statusCommand(): Command {
  return new Command('status')
    .description('list the clusters in a namespace, or show one cluster and its members')
    .argument('[name]', 'name of an EtcdCluster, or of the StatefulSet of an etcd chart release')
    .option('-A, --all-namespaces', 'list the clusters in all namespaces', false)
    .option('-w, --watch', 'keep updating the output until Ctrl-C', false)
    .addOption(outputOption())
    .addHelpText('after', STATUS_HELP)
    .action(lazily(async () => (await import('./run-status.ts')).runStatus));
}

export function membersCommand(): Command {
  return clusterCommand(
    'members',
    'list the members of a cluster with their role, version, database size, lag and node',
  )
    .addOption(outputOption())
    .action(lazily(async () => (await import('./run-status.ts')).runMembers));
}

const WHY_HELP = `
The first line names the cause and the next command to run. Members with the same problem are grouped. A timeline
follows, in UTC, with entries from the agents, the operator, kubelets and controllers. (xN) marks a repeated entry.

Exit status: 0 no problem was found, 1 a problem was found or the cluster could not be read, 2 usage error.`;

export function whyCommand(): Command {
  return new Command('why')
    .description('explain what is wrong with a cluster or a member, and what to do next')
    .argument('<name>', 'name of the EtcdCluster, or of the StatefulSet of an etcd chart release')
    .argument('[member]', 'member to explain, such as demo-2 or 2')
    .addOption(outputOption())
    .addHelpText('after', WHY_HELP)
    .action(lazily(async () => (await import('./run-diagnostics.ts')).runWhy));
}

const DOCTOR_HELP = `
Checks the operator, quorum, members, DNS, ports, TLS, users, disks, space, memory, versions, clocks, StorageClass,
NetworkPolicies and backups. Each problem comes with a command to fix or investigate it.

Exit status: 0 no check failed, 1 a check failed or the cluster could not be read, 2 usage error.`;

export function doctorCommand(): Command {
  return clusterCommand('doctor', 'run health checks on a cluster and its environment')
    .addOption(outputOption())
    .addHelpText('after', DOCTOR_HELP)
    .action(lazily(async () => (await import('./run-diagnostics.ts')).runDoctor));
}

const SUPPORT_BUNDLE_HELP = `
The bundle contains the status, the output of why and doctor, the timeline, and the specs. No Secrets are read.
Environment variable values, annotations, arguments, and etcd keys and values are omitted. Even so, review the file
before you share it.`;

export function supportBundleCommand(): Command {
  return clusterCommand(
    'support-bundle',
    'write diagnostic information about a cluster to a file that you can share',
  )
    .option('-f, --file <file>', 'output file, or - for stdout (default: NAME-support-TIME.yaml)')
    .addHelpText('after', SUPPORT_BUNDLE_HELP)
    .action(lazily(async () => (await import('./run-diagnostics.ts')).runSupportBundle));
}
