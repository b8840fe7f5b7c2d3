import assert from 'node:assert/strict';
import { basename } from 'node:path';
import { describe, it } from 'node:test';
import { readSources } from './source-files.ts';

const SOURCES = readSources('src');
const ALL_FILES = [...SOURCES, ...readSources('test'), ...readSources('scripts'), ...readSources('bench')];
const LINES_MAX = 500;

describe('a source file', () => {
  it('has at most 500 lines, unless it is generated', () => {
    const long = ALL_FILES.filter(
      ({ path, lines }) => lines > LINES_MAX && !path.startsWith('src/api/generated/'),
    );
    assert.deepEqual(
      long.map(({ path, lines }) => `${path}: ${lines}`),
      [],
    );
  });

  it('has a specific name', () => {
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

  it('does not use the type `any`', () => {
    const wrong = SOURCES.filter(({ code }) =>
      /(:|\bas|<|\||,)\s*any\b(?!\s*\()|\bany\[\]/.test(withoutStrings(code)),
    );
    assert.deepEqual(
      wrong.map(({ path }) => path),
      [],
    );
  });

  it('does not call `Object`, which returns `any`', () => {
    const wrong = ALL_FILES.filter(
      ({ path, code }) => !path.startsWith('test/') && /\bObject\(/.test(withoutStrings(code)),
    );
    assert.deepEqual(
      wrong.map(({ path }) => path),
      [],
    );
  });

  it('exports no type whose name another file exports', () => {
    const names = SOURCES.flatMap(
      ({ code }) => code.match(/(?<=^export (type|interface|class) )\w+/gm) ?? [],
    );
    assert.deepEqual(
      names.filter((name, index) => names.indexOf(name) !== index),
      [],
    );
  });

  it('has no spread that only packs lines', () => {
    const packed = SOURCES.filter(({ code }) => /^\s*\.\.\.(\{.*\}|\[[^\]]*\]),$/m.test(code));
    assert.deepEqual(
      packed.map(({ path }) => path),
      [],
    );
  });

  it('does not import tests', () => {
    const wrong = SOURCES.filter(({ imports }) =>
      imports.some((each) => each.file?.startsWith('test/') === true),
    );
    assert.deepEqual(wrong, []);
  });
});

function withoutStrings(code: string): string {
  return code.replace(/'(?:\\.|[^'\\\n])*'|"(?:\\.|[^"\\\n])*"|`(?:\\.|[^`\\])*`/g, "''");
}
