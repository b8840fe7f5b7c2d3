// `make check` finds unused files, exports and packages. With --production, it finds source code that only tests use.
export default {
  // Source code can export its parts for unit tests.
  ignoreExportsUsedInFile: process.argv.includes('--production'),
  // Scripts and tests use the packages of `src`, and programs that they install themselves.
  exclude: ['unlisted', 'binaries'],
  ignoreDependencies: ['@biomejs/biome'],
  workspaces: {
    '.': {
      entry: [
        'scripts/*.ts!',
        'scripts/compatibility/*.ts!',
        'scripts/supply/dependency-findings.ts!',
        'scripts/e2e/{e2e-reporter,run-e2e}.ts!',
        'scripts/kube/webhook.ts!',
        'scripts/release/pin-base.ts!',
        'scripts/tools/ensure-{all,kubernetes}.ts!',
        'bench/*/run-*-bench.ts!',
        '{bench,test}/**/*-program.ts',
        'test/**/*.test.ts',
        'test/simulation/**/replay*.ts',
        'test/adapters/volume/permission-probe.ts',
        'test/e2e/applications/node-client.ts',
        'test/scenario/support/agent-in-pod-network.ts',
        'test/support/{fake-agent,gate-holder,supervisor-process}.ts',
      ],
      project: ['scripts/**/*.ts!', 'bench/**/*.ts!', 'test/**/*.ts'],
    },
    src: {
      entry: ['{job-,plugin/,}main.ts!', 'api/types/*.ts!'], // The types are the npm package's interface.
      project: ['**/*.ts!'],
    },
  },
};
