/** The values for authentication, TLS and network policies. */

import { connectionKeysOf } from '../../../src/api/connection-secret-keys.ts';
import { SIGN_METHODS, SIGNING_KEY_FILE, TOKEN_TTL } from '../../../src/resources/token-signing-key.ts';
import type { Row, Rows } from './rows.ts';
import {
  CLOSED,
  ignored,
  MAP,
  NULLABLE,
  optional,
  refused,
  SWITCHED,
  section,
  TEXTS,
  value,
} from './rows.ts';

function bitnamiTls(port: string): Row {
  const setting = (fallback: unknown): Row => ({
    ...ignored(`It belongs to \`auth.${port}.secureTransport\`.`, fallback),
    default: fallback,
  });
  const replacement =
    'For a new release, set `tls.enabled` and `tls.existingSecret`. A running release with TLS needs a live migration to an EtcdCluster (docs/how-to/migrating.md).';
  return section(
    `Bitnami’s TLS for the ${port} port. These values exist only because parent charts read them.`,
    {
      secureTransport: { ...refused(replacement), default: false },
      useAutoTLS: setting(false),
      enableAuthentication: setting(false),
      existingSecret: setting(''),
      certFilename: setting('cert.pem'),
      certKeyFilename: setting('key.pem'),
      caFilename: setting(''),
    },
    { switch: 'secureTransport' },
  );
}

export const SECURITY_VALUES: Rows = {
  auth: section('etcd authentication.', {
    rbac: section('The root user. The chart leaves other users and roles alone.', {
      create: value(
        true,
        'Whether to enable authentication. Without `tls.enabled`, clients send the password unencrypted.',
        NULLABLE,
      ),
      enabled: optional('boolean', 'If true, enables authentication even if `create` is false.'),
      allowNoneAuthentication: value(true, 'If false, the chart refuses to run without authentication.'),
      rootPassword: value(
        '',
        'The password. By default, a password is generated once and stored in the Secret `NAME`.',
      ),
      existingSecret: value(
        '',
        'A Secret of yours that has the password. It takes precedence over `rootPassword`.',
      ),
      existingSecretPasswordKey: value('', 'The key of the password. The default is `etcd-root-password`.'),
    }),
    token: section(
      'The tokens of clients that use a password. JWTs stay valid when members restart.',
      {
        enabled: value(true, 'If false, the members issue simple tokens.'),
        type: value(
          '',
          '`simple` or `jwt`. The default is `jwt` if `signMethod`, `ttl` or `privateKey.existingSecret` is set, or if Helm finds the Secret `NAME-jwt-token`.',
          { choices: ['simple', 'jwt'] },
        ),
        privateKey: section('The key that signs JWTs.', {
          existingSecret: value(
            '',
            'A Secret of yours that has the key. By default, a key is generated once and stored in the Secret `NAME-jwt-token`.',
          ),
          filename: value(SIGNING_KEY_FILE, 'The entry of the Secret.', {
            format: ['^[-._a-zA-Z0-9]+$', 'the key of a Secret'],
          }),
        }),
        signMethod: value('', 'The signing method of JWTs. The default is `RS256`.', {
          choices: SIGN_METHODS,
        }),
        ttl: value('', 'How long a JWT is valid. The default is `10m`.', {
          format: [TOKEN_TTL.source, 'a duration, such as 10m'],
        }),
      },
      SWITCHED,
    ),
    client: bitnamiTls('client'),
    peer: bitnamiTls('peer'),
  }),
  usePasswordFiles: value(
    true,
    'In a Bitnami image, whether scripts find the root password in `ETCD_ROOT_PASSWORD_FILE` as well as in `ETCD_ROOT_PASSWORD`.',
  ),
  tls: section(
    'Mutual TLS for clients and members. Only `extraSANs` can change after the installation.',
    {
      enabled: value(
        false,
        'Whether to use TLS, which cannot change after the installation. By default, the chart generates a CA and certificates that are valid for ten years.',
      ),
      existingSecret: value(
        '',
        'A Secret with the server certificate (`tls.crt`, `tls.key` and `ca.crt`). It must be valid for `*.NAME-headless.NAMESPACE.svc.DOMAIN`.',
      ),
      issuerRef: value(
        {},
        'The `name`, `kind` and `group` of a cert-manager issuer for all certificates. The issuer must provide `ca.crt`.',
        { ...MAP, keys: ['name', 'kind', 'group'], requiredKeys: ['name'] },
      ),
      extraSANs: value([], 'Additional DNS names and IP addresses for the server certificate.', TEXTS),
    },
    CLOSED,
  ),
  connectionSecret: section(
    'The Secret `NAME-connection`.',
    {
      keys: value({}, 'Other key names, as in `spec.connectionSecret.keys` of an EtcdCluster.', {
        ...MAP,
        keys: Object.keys(connectionKeysOf({})),
      }),
    },
    CLOSED,
  ),
  networkPolicy: section(
    'NetworkPolicies that allow the connections of the members and the Jobs, and close the peer and agent ports to other Pods.',
    {
      enabled: value(true, 'Whether to create the NetworkPolicies.', NULLABLE),
      allowExternal: value(
        true,
        'If false, only Pods with the label `NAME-client: "true"` can reach the client port.',
        NULLABLE,
      ),
      ingressNSMatchLabels: value({}, 'The labels of namespaces that can also reach the client port.', MAP),
      ingressNSPodMatchLabels: value({}, 'The labels that Pods in those namespaces must have.', MAP),
      extraIngress: value([], 'Additional ingress rules.'),
      allowExternalEgress: value(
        true,
        'If true, members can connect to any destination. If false, they can reach only each other, the Jobs, DNS, and the usual ports of the Kubernetes API (443, 6443 and 8443).',
      ),
      extraEgress: value([], 'Additional egress rules, if `allowExternalEgress` is false.'),
    },
    SWITCHED,
  ),
};
