import assert from 'node:assert/strict';
import { matchesGlob } from 'node:path';
import { describe, it } from 'node:test';
import { ALLOWED_IMPORTS, componentOf, LIBRARIES } from './import-rules.ts';
import { type Import, packageOf, readSources, type SourceFile } from './source-files.ts';

const SOURCES = readSources('src');
const PROGRAMS = [...SOURCES, ...readSources('bench'), ...readSources('scripts')];
const BY_PATH = new Map(PROGRAMS.map((file) => [file.path, file]));

const ENTRIES = ['src/main.ts', 'scripts/playground-main.ts', 'src/plugin/main.ts'];

/** The operator manages users and roles. Only agents change the membership. */
const ETCD_FILES_OF_THE_OPERATOR = ['src/adapters/etcd/auth-api.ts', 'src/adapters/etcd/lazy-auth-client.ts'];

describe('imports', () => {
  it('refer to files that exist', () => {
    const missing = importsThat((_, { file }) => file !== undefined && !BY_PATH.has(file));
    assert.deepEqual(missing, []);
  });

  it('go one way', () => {
    const wrong = importsThat(({ path }, { file }) => {
      if (file === undefined) {
        return false;
      }
      if (!file.startsWith('src/')) {
        return true;
      }
      const [from, to] = [componentOf(path), componentOf(file)];
      return from !== to && ALLOWED_IMPORTS[from]?.includes(to) !== true;
    });
    assert.deepEqual(wrong, []);
  });

  it('keep the operator away from the membership', () => {
    const wrong = importsThat(({ path }, { file = '', isType }) => {
      const isAllowed =
        ETCD_FILES_OF_THE_OPERATOR.includes(file) || (isType && file === 'src/adapters/etcd/member-api.ts');
      return path.startsWith('src/operator/') && file.startsWith('src/adapters/etcd/') && !isAllowed;
    });
    assert.deepEqual(wrong, []);
    assert.ok(
      !loadedAtStart('src/operator/main.ts').some((path) => path.startsWith('src/adapters/etcd/etcd3-')),
    );
  });

  it('keep undici and the Kubernetes client library out of the agent, even if loaded on demand', () => {
    const reached = reachableFrom('src/agent/command.ts', ({ isType }) => !isType);
    assert.ok(reached.includes('src/agent/chart/open-object-api.ts'));
    const libraries = reached
      .flatMap((path) => BY_PATH.get(path)?.imports ?? [])
      .filter((each) => isLibrary(each) && !each.isType)
      .map(({ from }) => packageOf(from));
    assert.deepEqual(
      libraries.filter((name) => ['undici', '@kubernetes/client-node'].includes(name)),
      [],
    );
  });

  it('keep caches, queues and leader election out of `kubectl etcd`', () => {
    const loaded = SOURCES.filter(({ path }) => componentOf(path) === 'plugin').flatMap(({ path }) =>
      loadedAtStart(path),
    );
    assert.deepEqual(
      loaded.filter((path) => /^src\/adapters\/controller-runtime\/(cache|queue|election)/.test(path)),
      [],
    );
  });

  it('keep the model and the decisions free of Node and of libraries', () => {
    const wrong = importsThat(({ path }, { file, from }) => {
      const component = componentOf(path);
      const isAllowed = file !== undefined || (from === 'valibot' && component === 'model');
      return ['model', 'agent/decide'].includes(component) && !isAllowed;
    });
    assert.deepEqual(wrong, []);
  });

  it('leave every library to its adapters', () => {
    const wrong = importsThat(
      ({ path }, each) =>
        isLibrary(each) && !(LIBRARIES[packageOf(each.from)] ?? []).some((glob) => matchesGlob(path, glob)),
    );
    assert.deepEqual(wrong, []);
  });

  it('load only the definitions of commands at startup', () => {
    const heavy =
      /^src\/((agent|operator)\/(?!command\.ts)|adapters\/(dns|kube|volume)\/|playground\/local\/)/;
    for (const entry of ENTRIES) {
      const loaded = loadedAtStart(entry);
      assert.deepEqual(
        loaded.filter((path) => heavy.test(path)),
        [],
      );
      const libraries = loaded
        .flatMap((path) => BY_PATH.get(path)?.imports ?? [])
        .filter((each) => isEager(each) && isLibrary(each));
      assert.deepEqual([...new Set(libraries.map(({ from }) => packageOf(from)))], ['commander']);
    }
  });

  it('have no cycles, not even through types', () => {
    const cyclic = PROGRAMS.map(({ path }) => path).filter((path) =>
      reachableFrom(path, () => true).includes(path),
    );
    assert.deepEqual(cyclic, []);
  });

  it('have the file extension, and `node:` before built-in modules', () => {
    const wrong = importsThat((_, { file, from }) =>
      file === undefined ? !/^(node:|@?[a-z])/.test(from) : !from.endsWith('.ts'),
    );
    assert.deepEqual(wrong, []);
  });
});

function importsThat(isWrong: (file: SourceFile, each: Import) => boolean): readonly string[] {
  return SOURCES.flatMap((file) =>
    file.imports.filter((each) => isWrong(file, each)).map(({ from }) => `${file.path} → ${from}`),
  );
}

function isLibrary({ file, from }: Import): boolean {
  return file === undefined && !from.startsWith('node:');
}

function isEager({ isType, isLazy }: Import): boolean {
  return !isType && !isLazy;
}

/** Returns `path` and every file that Node loads with it. */
function loadedAtStart(path: string): readonly string[] {
  return [path, ...reachableFrom(path, isEager)];
}

/** The result includes `path` only if a cycle leads back to it. */
function reachableFrom(path: string, follows: (each: Import) => boolean): readonly string[] {
  const importsOf = (file: string): string[] =>
    (BY_PATH.get(file)?.imports ?? []).filter(follows).flatMap((each) => each.file ?? []);
  const reached = new Set(importsOf(path));
  for (const file of reached) {
    for (const next of importsOf(file)) {
      reached.add(next);
    }
  }
  return [...reached];
}
