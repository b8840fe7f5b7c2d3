/** Implements `kubectl etcd adopt`. */

import type { Command } from 'commander';
import { ADOPT_ANNOTATION } from '../../api/annotations.ts';
import { ORDINAL_MAX } from '../../model/member-names-and-urls.ts';
import { claimNameOf } from '../../resources/object-names.ts';
import { EXIT } from '../../runtime/cli/exit-code.ts';
import { checkedApi } from '../checked-api.ts';
import { checkRename, renamePvc } from '../operations/rename-pvc.ts';
import { confirm } from './confirm.ts';
import { commandPrefixesOf, withAccess } from './run-with-kubernetes-connection.ts';

export type AdoptArguments = { readonly pvc: readonly string[]; readonly yes: boolean };

export function runAdopt(name: string, { pvc, yes }: AdoptArguments, command: Command): Promise<number> {
  if (new Set(pvc).size !== pvc.length || pvc.length > ORDINAL_MAX + 1) {
    command.error(`specify at most ${ORDINAL_MAX + 1} PVCs, each only once`, { exitCode: EXIT.usage });
  }
  return withAccess(command, async (access, signal) => {
    const api = checkedApi(access, signal);
    const renames = pvc.map((from, ordinal) => ({
      namespace: access.namespace,
      from,
      to: claimNameOf(name, ordinal),
    }));
    for (const rename of renames) {
      await checkRename(api, rename);
    }
    process.stderr.write(
      renames.map(({ from, to }) => `The volume of PVC ${from} will be bound to PVC ${to}.\n`).join(''),
    );
    if (!yes) {
      await confirm('This deletes the old PVCs and keeps their volumes.', name, signal);
    }
    for (const rename of renames) {
      await renamePvc(api, rename, signal);
      process.stdout.write(`PVC ${rename.to} has the volume of ${rename.from}.\n`);
    }
    const { kubectl } = commandPrefixesOf(command);
    process.stdout.write(
      `Create the EtcdCluster ${name} if it does not exist, and then run: ${kubectl} annotate etcdcluster ${name} ${ADOPT_ANNOTATION}=true\n`,
    );
    return EXIT.ok;
  });
}
