/** Implements `kubectl etcd replace`. */

import type { Command } from 'commander';
import { POD } from '../../adapters/kube/resource-type.ts';
import { CLAIM } from '../../resources/kubernetes-resource-kinds.ts';
import { EXIT } from '../../runtime/cli/exit-code.ts';
import { printResult } from '../../runtime/terminal/print-result.ts';
import { createProgressLine } from '../../runtime/terminal/progress-line.ts';
import { requirePermission } from '../checked-api.ts';
import { resolveMemberName } from '../inspect/resolve-names.ts';
import { POD_EXEC } from '../kubectl.ts';
import { replaceMember } from '../operations/replace-member.ts';
import { PluginError } from '../plugin-error.ts';
import { findClusterOrRelease } from '../release/find-releases.ts';
import {
  commandPrefixesOf,
  confirm,
  type OutputArguments,
  runWithKubernetesConnection,
} from './run-with-kubernetes-connection.ts';

export function runReplace(
  name: string,
  typed: string,
  { yes, output }: OutputArguments & { readonly yes: boolean },
  command: Command,
): Promise<number> {
  return runWithKubernetesConnection(command, async (context) => {
    const { program, kubectl } = commandPrefixesOf(command);
    const inspected = await findClusterOrRelease(context, name);
    const member = resolveMemberName(inspected, typed);
    const pod = inspected.pods?.find((each) => each.name === member);
    if (pod === undefined) {
      throw new PluginError(
        'MEMBER_MISSING',
        `${member} has no Pod to replace. Run \`${program} why ${name}\` for details.`,
      );
    }
    await Promise.all([
      requirePermission(context, 'create', POD_EXEC),
      requirePermission(context, 'delete', POD),
      requirePermission(context, 'delete', CLAIM),
    ]);

    process.stderr.write(
      `The Pod and the volume of ${member} will be deleted, if the other members have a quorum. Its replacement copies the data from them.\n`,
    );
    if (!yes) {
      await confirm('This deletes the data of one member.', member, context.signal);
    }

    const progress = createProgressLine(process.stderr);
    const result = await replaceMember(context, name, pod, progress.show).finally(progress.end);
    const stayed =
      result.node === result.previousNode
        ? ` That is the same node as before. To rule it out, run \`${kubectl} cordon ${result.node}\` and replace the member again.`
        : '';
    printResult(output, result, `${member} was replaced, and serves on node ${result.node}.${stayed}\n`);
    return EXIT.ok;
  });
}
