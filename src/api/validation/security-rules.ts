/** Validation rules for TLS and authentication. An unusable setting is rejected; it never falls back to plain text. */
import { ROOT } from '../../model/etcd-auth.ts';
import type { EtcdClusterSpec } from '../types/etcd-cluster.ts';
import type { SecuritySpec, TlsSpec } from '../types/security-spec.ts';
import { celHas, celMatches, celString, celStringList } from './cel.ts';
import { IPV4, IPV6 } from './ip-address.ts';
import { type Rule, ruleFactoryFor } from './rule-definition.ts';

/** Returns whether the spec enables TLS for client traffic. */
export function isClientTlsOn(security: SecuritySpec | undefined): boolean {
  const tls = security?.tls;
  return tls !== undefined && tls.enabled !== false && tls.clientTLSEnabled !== false;
}

/** Returns whether the spec enables TLS for peer traffic. */
export function isPeerTlsOn(security: SecuritySpec | undefined): boolean {
  const tls = security?.tls;
  return tls !== undefined && tls.enabled !== false && tls.peerTLSEnabled !== false;
}

/** The API server defaults `enabled` to true if `tls` is set. The rules also work without this defaulting. */
const ENABLED = '(!has(self.enabled) || self.enabled)';
const AUTO = '(has(self.autoTLS) && self.autoTLS)';
/** The certificate name that agents accept as the operator. */
const OPERATOR = 'quorate-operator';

/** Matches a subject alternative name: a DNS name with an optional wildcard, or an IP address. */
const SUBJECT = new RegExp(
  `^((\\*\\.)?([a-zA-Z0-9]([-a-zA-Z0-9]{0,61}[a-zA-Z0-9])?\\.)*[a-zA-Z]([-a-zA-Z0-9]{0,61}[a-zA-Z0-9])?|${IPV4}|${IPV6})$`,
);

/** The API group and kinds of cert-manager's built-in issuers. */
const CERT_MANAGER = 'cert-manager.io';
const ISSUER_KINDS = ['Issuer', 'ClusterIssuer'];

const tlsRule = ruleFactoryFor<EtcdClusterSpec, TlsSpec>(
  'spec.security.tls',
  ({ security }) => security?.tls,
);

const TLS_RULES: readonly Rule<EtcdClusterSpec>[] = [
  tlsRule({
    name: 'one-certificate-source',
    cel: `[has(self.certificateSecret), has(self.issuerRef), ${AUTO}].filter(source, source).size() <= 1`,
    isSatisfied: (tls) =>
      [tls.certificateSecret !== undefined, tls.issuerRef !== undefined, tls.autoTLS === true].filter(Boolean)
        .length <= 1,
    message:
      'security.tls must have only one source of certificates: set one of autoTLS, certificateSecret (with caSecret) and issuerRef, and remove the others',
  }),
  tlsRule({
    name: 'some-certificate-source',
    cel: `!${ENABLED} || !has(self.autoTLS) || self.autoTLS || has(self.certificateSecret) || has(self.issuerRef)`,
    isSatisfied: (tls) =>
      tls.enabled === false ||
      tls.autoTLS !== false ||
      tls.certificateSecret !== undefined ||
      tls.issuerRef !== undefined,
    message:
      'security.tls has no source of certificates: set autoTLS to true, set certificateSecret and caSecret, set issuerRef, or set enabled to false',
  }),
  tlsRule({
    name: 'certificate-with-authority',
    cel: '!has(self.certificateSecret) || has(self.caSecret)',
    isSatisfied: (tls) => tls.certificateSecret === undefined || tls.caSecret !== undefined,
    message:
      'security.tls.certificateSecret requires caSecret, because certificates cannot be verified without their CA: set caSecret',
  }),
  tlsRule({
    name: 'nothing-encrypted-by-halves',
    cel: `${ENABLED} || !((has(self.clientTLSEnabled) && self.clientTLSEnabled) || (has(self.peerTLSEnabled) && self.peerTLSEnabled))`,
    isSatisfied: (tls) =>
      tls.enabled !== false || (tls.clientTLSEnabled !== true && tls.peerTLSEnabled !== true),
    message:
      'security.tls.enabled is false, but clientTLSEnabled or peerTLSEnabled is true: set enabled to true, or remove clientTLSEnabled and peerTLSEnabled',
  }),
  tlsRule({
    name: 'something-encrypted',
    cel: `!${ENABLED} || !has(self.clientTLSEnabled) || self.clientTLSEnabled || !has(self.peerTLSEnabled) || self.peerTLSEnabled`,
    isSatisfied: (tls) =>
      tls.enabled === false || tls.clientTLSEnabled !== false || tls.peerTLSEnabled !== false,
    message:
      'security.tls.enabled is true, but clientTLSEnabled and peerTLSEnabled are both false: set one of them to true, or set enabled to false',
  }),
  tlsRule({
    name: 'kind-of-the-issuers-group',
    cel: `!has(self.issuerRef) || (has(self.issuerRef.group) && self.issuerRef.group != ${celString(CERT_MANAGER)}) || !has(self.issuerRef.kind) || self.issuerRef.kind in ${celStringList(ISSUER_KINDS)}`,
    isSatisfied: ({ issuerRef: { group = CERT_MANAGER, kind = 'Issuer' } = { name: '' } }) =>
      group !== CERT_MANAGER || ISSUER_KINDS.includes(kind),
    message:
      'security.tls.issuerRef.kind must be Issuer or ClusterIssuer for the API group cert-manager.io: correct the kind, or set issuerRef.group to the API group of the external issuer',
  }),
  tlsRule({
    name: 'extra-names-are-names',
    cel: `!has(self.extraSANs) || self.extraSANs.all(name, ${celMatches('name', SUBJECT)})`,
    isSatisfied: ({ extraSANs = [] }) => extraSANs.every((name) => SUBJECT.test(name)),
    message:
      'security.tls.extraSANs must contain only DNS names such as etcd.example.com or *.example.com, and IP addresses such as 192.0.2.7 or 2001:db8::7, without a port or scheme: correct the invalid entries',
  }),
  tlsRule({
    name: 'extra-names-of-issued-certificates',
    cel: '!has(self.extraSANs) || self.extraSANs.size() == 0 || !has(self.certificateSecret)',
    isSatisfied: ({ extraSANs = [], certificateSecret }) =>
      extraSANs.length === 0 || certificateSecret === undefined,
    message:
      'security.tls.extraSANs cannot be used with certificateSecret, because the operator cannot add names to a user-provided certificate: issue the certificate with those names, and remove extraSANs',
  }),
  tlsRule({
    name: 'rotation-of-issued-certificates',
    cel: '!has(self.rotationPeriod) || (!has(self.certificateSecret) && (!has(self.autoRotate) || self.autoRotate))',
    isSatisfied: (tls) =>
      tls.rotationPeriod === undefined || (tls.certificateSecret === undefined && tls.autoRotate !== false),
    message:
      'security.tls.rotationPeriod applies only to automatically renewed certificates, and a certificateSecret is reloaded whenever it changes: remove rotationPeriod, or remove certificateSecret and set autoRotate to true',
  }),
];

const AUTH_RULES: readonly Rule<EtcdClusterSpec>[] = [
  {
    name: 'auth-over-tls',
    field: 'spec.security',
    cel: `!(${celHas('self.auth.enabled')}) || !self.auth.enabled || (has(self.auth.allowPlainText) && self.auth.allowPlainText) || (has(self.tls) && (!has(self.tls.enabled) || self.tls.enabled) && (!has(self.tls.clientTLSEnabled) || self.tls.clientTLSEnabled))`,
    isSatisfied: ({ spec: { security } }) =>
      security?.auth?.enabled !== true || security.auth.allowPlainText === true || isClientTlsOn(security),
    message:
      'security.auth.enabled requires client TLS, because passwords would be sent in plain text: set security.tls (autoTLS: true issues all certificates), or accept that risk with security.auth.allowPlainText: true',
  },
  {
    name: 'one-root-password',
    field: 'spec.security.auth',
    cel: '!has(self.rootPasswordSecret) || !has(self.keepRootPassword) || !self.keepRootPassword',
    isSatisfied: ({ spec: { security } }) =>
      security?.auth?.rootPasswordSecret === undefined || security.auth.keepRootPassword !== true,
    message:
      'security.auth.keepRootPassword leaves the password of root unchanged, but rootPasswordSecret sets that password: remove one of the two fields',
  },
  {
    name: 'one-token-setting',
    field: 'spec',
    cel: `!(${celHas('self.security.auth.jwt')}) || !(${celHas('self.etcd.extraArgs')}) || !('auth-token' in self.etcd.extraArgs)`,
    isSatisfied: ({ spec }) =>
      spec.security?.auth?.jwt === undefined || spec.etcd?.extraArgs?.['auth-token'] === undefined,
    message:
      'security.auth.jwt sets the etcd option auth-token, but etcd.extraArgs also has that option: remove one of the two',
  },
  {
    name: 'root-has-its-own-secret',
    field: 'spec.security.auth',
    cel: `!has(self.users) || self.users.all(user, user.name != '${ROOT}')`,
    isSatisfied: ({ spec }) => (spec.security?.auth?.users ?? []).every(({ name }) => name !== ROOT),
    message:
      'security.auth.users must not include root, because that user always exists: remove the entry, and use rootPasswordSecret to set its password',
  },
  {
    name: 'operator-is-no-user',
    field: 'spec.security.auth',
    cel: `!has(self.users) || self.users.all(user, user.name != '${OPERATOR}')`,
    isSatisfied: ({ spec }) => (spec.security?.auth?.users ?? []).every(({ name }) => name !== OPERATOR),
    message: `security.auth.users must not include ${OPERATOR}, because the client certificate of a user with that name would grant access to the API of the agents: choose another name`,
  },
  {
    name: 'root-role-is-etcds-own',
    field: 'spec.security.auth',
    cel: `!has(self.roles) || self.roles.all(role, role.name != '${ROOT}')`,
    isSatisfied: ({ spec }) => (spec.security?.auth?.roles ?? []).every(({ name }) => name !== ROOT),
    message:
      'security.auth.roles must not define root, because etcd has a built-in root role with full access: grant the built-in role to users, or choose another name',
  },
  {
    name: 'known-roles',
    field: 'spec.security.auth',
    cel: `!has(self.users) || self.users.all(user, !has(user.roles) || user.roles.all(wanted, wanted == '${ROOT}' || (has(self.roles) && self.roles.exists(role, role.name == wanted))))`,
    isSatisfied: ({ spec }) => {
      const { users = [], roles = [] } = spec.security?.auth ?? {};
      const known = new Set([ROOT, ...roles.map(({ name }) => name)]);
      return users.every((user) => (user.roles ?? []).every((role) => known.has(role)));
    },
    message:
      'security.auth.users can have only the role root and roles that are defined in security.auth.roles: define the missing role there',
  },
  {
    name: 'permissions-name-keys',
    field: 'spec.security.auth',
    cel: "!has(self.roles) || self.roles.all(role, !has(role.permissions) || role.permissions.all(each, each.key != '' || (has(each.prefix) && each.prefix)))",
    isSatisfied: ({ spec }) =>
      (spec.security?.auth?.roles ?? []).every(({ permissions = [] }) =>
        permissions.every(({ key, prefix }) => key !== '' || prefix === true),
      ),
    message:
      'each permission in security.auth.roles must have a non-empty key unless prefix is true: set key, or set prefix to true to match all keys',
  },
];

export const SECURITY_RULES: readonly Rule<EtcdClusterSpec>[] = [...TLS_RULES, ...AUTH_RULES];
