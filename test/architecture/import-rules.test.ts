import assert from 'node:assert/strict';
import { basename, matchesGlob } from 'node:path';
import { describe, it } from 'node:test';
import { folderOf, packageOf, readSources, type SourceFile } from './source-files.ts';

const SOURCES = readSources('src');
const BY_PATH = new Map(SOURCES.map((file) => [file.path, file]));

/**
 * Which folders each folder may import, besides itself. Knowledge flows one way: the model knows nobody,
 * decisions know only the model, adapters know no agent, and nobody but the entry knows the command line.
 */
const DIRECTIONS: Readonly<Record<string, readonly string[]>> = {
  model: [],
  decide: ['model'],
  restore: ['model'],
  runtime: ['model'],
  dns: ['model', 'runtime'],
  etcd: ['model', 'runtime'],
  kube: ['runtime'],
  controller: ['kube', 'runtime'],
  pki: ['runtime'],
  volume: ['model', 'runtime', 'etcd'],
  transfer: ['model', 'runtime', 'pki', 'volume'],
  api: ['model'],
  agent: ['decide', 'model', 'runtime', 'dns', 'etcd', 'pki', 'volume', 'transfer'],
  resources: ['model', 'api'],
  operator: ['model', 'runtime', 'dns', 'etcd', 'kube', 'controller', 'pki', 'api', 'resources', 'restore'],
  backup: ['model', 'runtime', 'dns', 'etcd', 'kube', 'pki', 'api', 'resources', 'transfer'],
  cli: ['model', 'runtime', 'kube', 'agent', 'operator', 'api'],
  '': ['cli'],
  terminal: [],
  // What follows is no part of the product, which is why nothing above leads here.
  ctl: [
    ...['model', 'runtime', 'kube', 'controller', 'api', 'resources', 'operator', 'backup'],
    ...['cli', 'terminal'],
  ],
  'playground/install': ['model', 'runtime'],
  'playground/local': ['model', 'runtime', 'dns', 'etcd', 'volume', 'restore', 'transfer'],
  'playground/demo': ['model', 'runtime', 'etcd', 'terminal', 'playground/local'],
  'playground/cli': [
    ...['model', 'runtime', 'etcd', 'backup', 'cli', 'terminal'],
    ...['playground/install', 'playground/local', 'playground/demo'],
  ],
  bench: [
    ...['model', 'runtime', 'etcd', 'cli', 'terminal'],
    ...['playground/install', 'playground/local', 'playground/demo', 'playground/cli'],
  ],
  playground: ['cli', 'ctl', 'playground/cli', 'bench'],
};

/** Where the programs start: the product, and what people run on their machine. */
const ENTRIES = ['src/main.ts', 'src/playground/main.ts', 'src/plugin/main.ts'];

/**
 * The same for the rooms of the operator. Data flows from what is observed over what is planned and carried out to what
 * status says; only the files beside the rooms join them.
 */
const DIRECTIONS_OF_THE_OPERATOR: Readonly<Record<string, readonly string[]>> = {
  objects: [],
  observe: ['objects'],
  members: ['observe'],
  plan: ['members', 'observe'],
  certificates: ['objects'],
  auth: ['objects'],
  backups: ['observe', 'objects'],
  'last-backups': ['backups', 'objects'],
  restores: ['backups', 'last-backups', 'plan', 'members', 'observe', 'objects'],
  reconcile: ['plan', 'members', 'observe', 'objects', 'certificates', 'auth', 'backups', 'last-backups'],
  status: ['reconcile', 'plan', 'members', 'observe', 'objects', 'certificates'],
  webhook: ['objects'],
};

/** All that the operator knows of etcd itself: users and roles. Who is a member is for agents alone to change. */
const ETCD_OF_THE_OPERATOR = ['src/adapters/etcd/auth-api.ts', 'src/adapters/etcd/lazy-auth-door.ts'];

/** The only files that may import a library: adapters, so that the rest never learns its words. */
const LIBRARIES: Readonly<Record<string, readonly string[]>> = {
  etcd3: ['src/**/etcd3-*.ts'],
  cockatiel: ['src/etcd/etcd3-*.ts'],
  '@grpc/grpc-js': ['src/**/etcd3-*.ts'],
  'dns-packet': ['src/dns/*.ts', 'src/playground/local/dns-*.ts'],
  undici: ['src/playground/install/*.ts'],
  croner: ['src/operator/backup/next-run.ts'],
  pino: ['src/runtime/logger.ts'],
  'prom-client': [
    'src/agent/agent-metrics.ts',
    'src/agent/http/status-server.ts',
    'src/operator/*.ts',
    'src/runtime/process-metrics.ts',
  ],
  commander: [
    ...['src/cli/*.ts', 'src/runtime/terminal/output-option.ts', 'src/ctl/cli/*.ts'],
    ...['src/playground/cli/*.ts', 'src/bench/*-command.ts'],
  ],
  'cli-table3': ['src/terminal/*.ts', 'src/playground/*/*.ts', 'src/bench/*.ts'],
  'js-yaml': ['src/runtime/terminal/print-result.ts'],
  '@bomb.sh/tab': ['src/plugin/commands/run-complete.ts'],
  '@peculiar/x509': ['src/adapters/pki/x509-issuer.ts'],
  'reflect-metadata': ['src/adapters/pki/x509-issuer.ts'],
  '@kubernetes/client-node': ['src/adapters/kube/kube-config-credentials.ts'],
  '@aws-sdk/client-s3': ['src/backup/store/s3-*.ts', 'src/adapters/storage/multipart-uploads.ts'],
  '@azure/identity': ['src/adapters/storage/azure-store.ts'],
  '@azure/storage-blob': ['src/adapters/storage/azure-store.ts'],
  '@google-cloud/storage': ['src/adapters/storage/gcs-store.ts'],
  valibot: ['src/!(decide|runtime)/**/*.ts', 'src/!(decide|runtime)/*.ts'],
};

describe('imports', () => {
  it('lead to files that exist', () => {
    const lost = eachImport((file, each) =>
      each.file === undefined || BY_PATH.has(each.file) ? undefined : `${file.path} → ${each.from}`,
    );
    assert.deepEqual(lost, []);
  });

  it('go one way', () => {
    const wrong = eachImport((file, each) => {
      if (each.file === undefined) {
        return undefined;
      }
      const [from, to] = [folderOf(file.path), folderOf(each.file)];
      return from === to || DIRECTIONS[from]?.includes(to) === true
        ? undefined
        : `${file.path} → ${each.file}`;
    });
    assert.deepEqual(wrong, []);
  });

  it('go one way in the operator, too', () => {
    const wrong = eachImport((file, { file: other = '' }) => {
      const [from, to] = [roomOf(file.path), roomOf(other)];
      const isInside = folderOf(file.path) === 'operator' && folderOf(other) === 'operator' && from !== '';
      return !isInside || from === to || DIRECTIONS_OF_THE_OPERATOR[from]?.includes(to) === true
        ? undefined
        : `${file.path} → ${other}`;
    });
    assert.deepEqual(wrong, []);
  });

  it('keep the operator away from the membership: of etcd it knows users and roles alone', () => {
    const wrong = eachImport((file, { file: other = '', isType }) => {
      const isKnown =
        ETCD_OF_THE_OPERATOR.includes(other) || (isType && other === 'src/adapters/etcd/member-api.ts');
      return folderOf(file.path) === 'operator' && folderOf(other) === 'etcd' && !isKnown
        ? `${file.path} → ${other}`
        : undefined;
    });
    assert.deepEqual(wrong, []);
    assert.ok(!loadedAtStart('src/operator/main.ts').some((path) => path.startsWith('src/etcd/etcd3-')));
  });

  it('keep `kubectl etcd` away from etcd: it takes words and rules from operator and backups, and none of their work', () => {
    const loaded = SOURCES.filter(({ path }) => folderOf(path) === 'ctl').flatMap(({ path }) =>
      loadedAtStart(path),
    );
    const working =
      /^src\/(etcd\/etcd3-|(operator|backup)\/main|controller\/(cache|queue|election)|backup\/(store|job))/;
    assert.deepEqual(
      loaded.filter((path) => working.test(path)),
      [],
    );
  });

  it('keep the model and the decisions free of Node and of libraries', () => {
    const wrong = eachImport((file, each) => {
      const isPure = ['model', 'decide'].includes(folderOf(file.path));
      const isAllowed =
        each.file !== undefined || (each.from === 'valibot' && folderOf(file.path) === 'model');
      return isPure && !isAllowed ? `${file.path} → ${each.from}` : undefined;
    });
    assert.deepEqual(wrong, []);
  });

  it('leave every library to its adapters', () => {
    const wrong = eachImport((file, each) => {
      if (each.file !== undefined || each.from.startsWith('node:')) {
        return undefined;
      }
      const places = LIBRARIES[packageOf(each.from)] ?? [];
      return places.some((place) => matchesGlob(file.path, place))
        ? undefined
        : `${file.path} → ${each.from}`;
    });
    assert.deepEqual(wrong, []);
  });

  it('load nothing at start but the command line’s own grammar', () => {
    const heavy = ['agent', 'operator', 'decide', 'dns', 'kube', 'volume', 'playground/local'];
    for (const entry of ENTRIES) {
      const loaded = loadedAtStart(entry);
      const folders = new Set(loaded.map(folderOf));
      assert.deepEqual(
        heavy.filter((folder) => folders.has(folder)),
        [],
      );
      const libraries = loaded.flatMap((path) => librariesOf(BY_PATH.get(path)));
      assert.deepEqual([...new Set(libraries)], ['commander']);
    }
  });

  it('are no circles', () => {
    const circles = SOURCES.filter((file) => loadedBy(file.path).includes(file.path)).map(({ path }) => path);
    assert.deepEqual(circles, []);
  });

  it('are written the same way everywhere: with the file’s ending, and node: before built-ins', () => {
    const wrong = eachImport((file, each) => {
      const isFine = each.file === undefined ? /^(node:|@?[a-z])/.test(each.from) : each.from.endsWith('.ts');
      return isFine ? undefined : `${file.path} → ${each.from}`;
    });
    assert.deepEqual(wrong, []);
  });
});

const LINES_MAX = 300;
const EXPORTED = /^export (?:async )?(?:function\*?|const|class|type) (\w+)/gm;
/** The types of the API are for others, too; the local cluster and its tools are no part of the product. */
const EXPORTING_MORE = ['api'];

describe('a source file', () => {
  it('is not longer than a reader can hold', () => {
    const long = SOURCES.filter(({ lines }) => lines > LINES_MAX);
    assert.deepEqual(
      long.map(({ path, lines }) => `${path}: ${lines}`),
      [],
    );
  });

  it('is named after what it tells, not after being useful', () => {
    const vague = /^(utils?|helpers?|common|misc|shared|types|index|constants)\.ts$/;
    const wrong = [...SOURCES, ...readSources('test')].filter(({ path }) => vague.test(basename(path)));
    assert.deepEqual(
      wrong.map(({ path }) => path),
      [],
    );
  });

  it('is named in kebab-case', () => {
    const wrong = SOURCES.filter(({ path }) => !/^[a-z0-9]+(-[a-z0-9]+)*\.ts$/.test(basename(path)));
    assert.deepEqual(
      wrong.map(({ path }) => path),
      [],
    );
  });

  it('has no any', () => {
    const wrong = SOURCES.filter(({ code }) =>
      /(:|\bas|<|\||,)\s*any\b(?!\s*\()|\bany\[\]/.test(withoutStrings(code)),
    );
    assert.deepEqual(
      wrong.map(({ path }) => path),
      [],
    );
  });

  it('exports nothing that no other file names', () => {
    const files = [...SOURCES, ...readSources('test'), ...readSources('scripts')];
    const counts = new Map<string, number>();
    for (const word of files.flatMap(({ code }) => [...new Set(code.match(/\w+/g))])) {
      counts.set(word, (counts.get(word) ?? 0) + 1);
    }
    const lonely = SOURCES.filter(({ path }) => !EXPORTING_MORE.includes(folderOf(path))).flatMap(
      ({ path, code }) =>
        [...code.matchAll(EXPORTED)].flatMap(([, name = '']) =>
          counts.get(name) === 1 ? [`${path}: ${name}`] : [],
        ),
    );
    assert.deepEqual(lonely, []);
  });

  it('does not know the tests', () => {
    const wrong = SOURCES.filter(({ imports }) =>
      imports.some((each) => each.file?.startsWith('test/') === true),
    );
    assert.deepEqual(wrong, []);
  });
});

/** The folder inside the first one, such as `plan` of `src/operator/cluster/plan/plan-size.ts`; empty for a file beside them. */
function roomOf(path: string): string {
  const [, , room = '', ...rest] = path.split('/');
  return rest.length === 0 ? '' : room;
}

function eachImport(
  judge: (file: SourceFile, each: SourceFile['imports'][number]) => string | undefined,
): readonly string[] {
  return SOURCES.flatMap((file) => file.imports.flatMap((each) => judge(file, each) ?? []));
}

/** Every file that is loaded when `path` is, itself included. */
function loadedAtStart(path: string): readonly string[] {
  return [path, ...loadedBy(path)];
}

/** Every file that is loaded because of `path`; with `path` itself only where a circle leads back to it. */
function loadedBy(path: string): readonly string[] {
  const loaded = new Set<string>();
  const waiting = directImports(path);
  for (let next = waiting.pop(); next !== undefined; next = waiting.pop()) {
    if (!loaded.has(next)) {
      loaded.add(next);
      waiting.push(...directImports(next));
    }
  }
  return [...loaded];
}

function directImports(path: string): string[] {
  const imports = BY_PATH.get(path)?.imports ?? [];
  return imports.flatMap((each) => (each.isType || each.isLazy ? [] : (each.file ?? [])));
}

function librariesOf(file: SourceFile | undefined): readonly string[] {
  const imports = file?.imports ?? [];
  return imports.flatMap(({ from, file: inside, isType, isLazy }) =>
    inside !== undefined || isType || isLazy || from.startsWith('node:') ? [] : [packageOf(from)],
  );
}

function withoutStrings(code: string): string {
  return code.replace(/'(?:\\.|[^'\\\n])*'|"(?:\\.|[^"\\\n])*"|`(?:\\.|[^`\\])*`/g, "''");
}
