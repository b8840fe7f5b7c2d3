/** A parsed doc comment: its description, and tags such as `@minimum 0`. */
export type DocComment = {
  /** The description, as one paragraph. */
  readonly text: string;
  readonly tags: readonly Tag[];
};

type Tag = { readonly name: string; readonly value: string };

/** Parses the text between the opening and closing markers of a doc comment. */
export function parseDocComment(inside: string): DocComment {
  const lines = inside.split('\n').map((line) => line.replace(/^\s*\*?\s?/, '').trimEnd());
  const [prose = '', ...tags] = lines.join('\n').split(/^@/m);
  return {
    text: onOneLine(prose),
    tags: tags.map((each) => {
      const [, name = '', value = ''] = /^(\w+)\s*([\s\S]*)$/.exec(each.trim()) ?? [];
      return { name, value: onOneLine(value) };
    }),
  };
}

/** Returns the value of the tag with this name, or undefined if the tag is absent. Throws if the tag is repeated. */
export function tagOf(doc: DocComment, name: string): string | undefined {
  const values = tagsOf(doc, name);
  if (values.length > 1) {
    throw new Error(`@${name} appears more than once in the comment "${doc.text}"`);
  }
  return values[0];
}

/** Returns the values of all tags with this name, in source order. */
export function tagsOf(doc: DocComment, name: string): readonly string[] {
  return doc.tags.filter((tag) => tag.name === name).map(({ value }) => value);
}

function onOneLine(text: string): string {
  return text.replace(/\s+/g, ' ').trim();
}
