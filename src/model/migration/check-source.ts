/** The checks that a source must pass before anything is changed. The operator and `migrate --plan` share them. */

import { parseEtcdVersion } from '../etcd-version.ts';
import { joiningMinorOf } from './migration-record.ts';
import type { SourceReport, SurveyedSource } from './source-report.ts';
import { statusesIn } from './source-report.ts';

/** The settings of the new cluster that must fit the source. */
export type MigrationTarget = {
  readonly minor: number;
  readonly hasClientTls: boolean;
  /** How the new members connect to peers. With `auto-tls`, they accept the self-signed certificates of the source. */
  readonly peers: 'plain' | 'auto-tls' | 'tls';
  readonly quotaBytes: number;
  /** Sentences that say what to change if the source has authentication enabled. Undefined if nothing is missing. */
  readonly missingAuth: string | undefined;
};

type SourceCheck = { readonly about: string; readonly isPassed: boolean; readonly message: string };

/** A member whose database reaches its quota stops the writes of the entire cluster, including the source. */
const QUOTA_SHARE_MAX = 0.9;
const OLDEST_MINOR = 4;
const SNAPSHOT_INSTEAD = 'restore a snapshot instead (`kubectl etcd restore NAME --new --from-file FILE`)';

type Check = (source: SurveyedSource, target: MigrationTarget) => Omit<SourceCheck, 'about'>;

const CHECKS: Readonly<Record<string, Check>> = {
  members: checkMembers,
  health: checkHealth,
  alarms: checkAlarms,
  versions: checkVersions,
  TLS: checkTls,
  'peer ports': checkPeerPorts,
  authentication: checkAuth,
  quota: checkQuota,
};

export function checkSource(report: SourceReport, target: MigrationTarget): readonly SourceCheck[] {
  switch (report.kind) {
    case 'unreachable': {
      const message = `Cannot read the member list of the source: ${report.why}. Check the endpoints, NetworkPolicies and certificates. If the source serves clients with a self-signed certificate (--auto-tls), ${SNAPSHOT_INSTEAD}.`;
      return [{ about: 'health', ...failed(message) }];
    }
    case 'denied': {
      const message = `The source has authentication enabled, and denied access as root: ${report.why}. Specify the password of root (spec.security.auth.rootPasswordSecret), or a client certificate of root (spec.migration.clientCertificateSecret).`;
      return [{ about: 'authentication', ...failed(message) }];
    }
    case 'surveyed':
      return Object.entries(CHECKS).map(([about, check]) => ({ about, ...check(report, target) }));
  }
}

/** Returns the minor versions of the members that responded, without duplicates. */
export function minorsOf(source: SurveyedSource): readonly number[] {
  return [...new Set(statusesIn(source).map(({ version }) => parseEtcdVersion(version)?.minor ?? 0))];
}

function checkMembers({ members }: SurveyedSource): ReturnType<Check> {
  const unfinished = members.find(({ isLearner, name }) => isLearner || name === '');
  if (unfinished !== undefined) {
    return failed(
      `The member at ${unfinished.peerUrl} is a learner or has never started. Promote it, or remove it with \`etcdctl member remove\`.`,
    );
  }
  return members.length === 1 || members.length === 3
    ? passed(`The source has ${members.length === 1 ? '1 voting member' : '3 voting members'}.`)
    : failed(
        `The source has ${members.length} members, but only 1 or 3 are supported. Change it to 3 members, or ${SNAPSHOT_INSTEAD}.`,
      );
}

function checkHealth({ members }: SurveyedSource): ReturnType<Check> {
  const problems = members.flatMap(({ name, status }) =>
    'problem' in status ? [`${name} (${status.problem})`] : [],
  );
  return problems.length === 0
    ? passed('Every member responds on its client port, and a quorum has confirmed the member list.')
    : failed(
        `These members of the source do not respond on their client ports: ${problems.join(', ')}. Every member must be healthy and reachable from Pods.`,
      );
}

function checkAlarms(source: SurveyedSource): ReturnType<Check> {
  const errors = new Set(statusesIn(source).flatMap((status) => status.errors));
  return errors.size === 0
    ? passed('No alarm is active.')
    : failed(
        `The source reports ${[...errors].join(', ')}. Fix the cause, and run \`etcdctl alarm disarm\`.`,
      );
}

function checkVersions(source: SurveyedSource, target: MigrationTarget): ReturnType<Check> {
  const versions = [...new Set(statusesIn(source).map(({ version }) => version))].join(', ');
  const [minor = 0, ...others] = minorsOf(source);
  if (others.length > 0) {
    return failed(
      `The members of the source run different minor versions (${versions}). Finish that upgrade first.`,
    );
  }
  if (minor < OLDEST_MINOR) {
    return failed(
      `The source runs etcd ${versions || 'of an unknown version'}, but learners need 3.4 or later. Upgrade the source first.`,
    );
  }
  const needed = joiningMinorOf(minor);
  const harm =
    minor === OLDEST_MINOR
      ? 'would crash the source permanently'
      : 'could not join, or could not leave again';
  return target.minor === needed
    ? passed(`The source runs etcd ${versions}, and the new members run 3.${needed}.`)
    : failed(
        `The source runs etcd ${versions}, and members with 3.${target.minor} ${harm}. Set spec.version to a release of 3.${needed}, and upgrade after the migration.`,
      );
}

function checkTls(source: SurveyedSource, target: MigrationTarget): ReturnType<Check> {
  const schemes = new Set(source.members.map(({ peerUrl }) => peerUrl.startsWith('https:')));
  if (schemes.size > 1) {
    return failed(
      'Some members of the source use TLS for peer traffic, and others do not. Finish that change first.',
    );
  }
  if (schemes.has(false) && target.peers !== 'plain') {
    return failed(
      'The source uses plain text for peer traffic, so it cannot verify members that use TLS. Set spec.security.tls.peerTLSEnabled to false and remove spec.migration.peerAutoTLS. You can enable peer TLS after the migration.',
    );
  }
  if (schemes.has(true) && target.peers === 'plain') {
    return failed(
      `The source uses TLS for peer traffic. Set spec.security.tls with a CA that the source trusts, or set spec.migration.peerAutoTLS if the source runs with --peer-auto-tls. Otherwise, ${SNAPSHOT_INSTEAD}.`,
    );
  }
  return !target.hasClientTls && statusesIn(source).some(({ clientUrl }) => clientUrl.startsWith('https:'))
    ? failed('The source uses TLS for clients, but the new members would not. Set spec.security.tls.')
    : passed(
        `Peer traffic uses ${{ plain: 'plain text', 'auto-tls': 'self-signed certificates', tls: 'TLS' }[target.peers]}.`,
      );
}

function checkPeerPorts({ members }: SurveyedSource, { peers }: MigrationTarget): ReturnType<Check> {
  const member = members.find(({ peerProblem }) => peerProblem !== undefined);
  const trust =
    peers === 'tls'
      ? ` Each side must trust the CA of the other side, and the source must not restrict the common names of peers. If you cannot arrange that, ${SNAPSHOT_INSTEAD}.`
      : '';
  return member === undefined
    ? passed('Pods can connect to the peer port of every member.')
    : failed(
        `Cannot use the peer port ${member.peerUrl}: ${member.peerProblem}. Allow traffic from Pods to that port.${trust}`,
      );
}

function checkAuth({ isAuthEnabled }: SurveyedSource, { missingAuth }: MigrationTarget): ReturnType<Check> {
  if (!isAuthEnabled) {
    return passed('The source has authentication disabled.');
  }
  return missingAuth === undefined
    ? passed('The source accepts the credentials of root. Its users and roles are kept.')
    : failed(`The source has authentication enabled. ${missingAuth}`);
}

function checkQuota(source: SurveyedSource, { quotaBytes }: MigrationTarget): ReturnType<Check> {
  const bytes = Math.max(0, ...statusesIn(source).map(({ dbSizeBytes }) => dbSizeBytes));
  const sizes = `The database has ${Math.ceil(bytes / 2 ** 20)} MiB, and the quota of the new members is ${Math.floor(quotaBytes / 2 ** 20)} MiB.`;
  return bytes <= quotaBytes * QUOTA_SHARE_MAX
    ? passed(sizes)
    : failed(
        `${sizes} A new member that reaches its quota would stop all writes to the source. Increase spec.etcd.quotaBackendBytes and spec.storage.size.`,
      );
}

function passed(message: string): ReturnType<Check> {
  return { isPassed: true, message };
}

function failed(message: string): ReturnType<Check> {
  return { isPassed: false, message };
}
