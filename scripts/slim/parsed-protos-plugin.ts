import type { Plugin } from 'esbuild';
import protobuf from 'protobufjs';

/**
 * A plugin that replaces a bundled `.proto` file with the JSON that protobufjs parses from the file and its imports.
 */
export const parsedProtosPlugin: Plugin = {
  name: 'parsed-protos',
  setup: ({ onLoad }) => {
    onLoad({ filter: /\.proto$/ }, ({ path }) => ({
      contents: JSON.stringify(new protobuf.Root().loadSync(path, { keepCase: true })),
      loader: 'json',
    }));
  },
};
