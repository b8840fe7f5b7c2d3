import type { ChartConfig } from '../../src/chart/config.ts';

export const CHART_CONFIG: ChartConfig = {
  ...{
    name: 'demo',
    namespace: 'shop',
    clusterDomain: 'cluster.local',
    size: 3,
    version: '3.6.16',
    options: {},
  },
  ...{ security: 'none', templateDigest: 'pod', claimDigest: 'claim', rootPasswordSecret: null, flags: {} },
  ...{ volumeSize: '8Gi', isPasswordProvided: false, tlsSecret: '', extraSANs: [], connectionKeys: {} },
  ...{ skipsHealthChecks: false, backup: null, restore: null },
  ...{ desiredPassword: null, setupJob: 'demo-setup-000002', revision: 2 },
};
