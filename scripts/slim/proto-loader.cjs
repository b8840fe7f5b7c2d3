// The part of @grpc/proto-loader that etcd3 uses: the serializers for its service methods. `.proto` files are parsed at
// bundle time. The reflection descriptors are omitted, because they take most of the loader's time and are never used.
'use strict';
const camelCase = require('lodash.camelcase');
const { Root } = require('protobufjs/light');

/** Keyed by the file name that etcd3 requests. */
const PROTOS = { 'rpc.proto': require('../../node_modules/etcd3/proto/rpc.proto') };

exports.loadSync = (path, options) => {
  const name = path.slice(path.lastIndexOf('/') + 1);
  if (!(name in PROTOS)) {
    throw new Error(`${name} is not in this bundle: see scripts/slim/proto-loader.cjs`);
  }
  const root = Root.fromJSON(PROTOS[name]).resolveAll();
  const services = root.nestedArray.flatMap(({ nestedArray = [] }) =>
    nestedArray.filter(({ methodsArray }) => methodsArray !== undefined),
  );
  return Object.fromEntries(
    services.map((service) => [service.fullName.slice(1), definitionOf(service, options)]),
  );
};

function definitionOf(service, options) {
  return Object.fromEntries(
    service.methodsArray.map((method) => {
      const { name, resolvedRequestType: request, resolvedResponseType: response } = method;
      const definition = {
        path: `/${service.fullName.slice(1)}/${name}`,
        requestStream: method.requestStream === true,
        responseStream: method.responseStream === true,
        requestSerialize: writerOf(request),
        requestDeserialize: readerOf(request, options),
        responseSerialize: writerOf(response),
        responseDeserialize: readerOf(response, options),
        originalName: camelCase(name),
      };
      return [name, definition];
    }),
  );
}

function writerOf(type) {
  return (message) => type.encode(type.fromObject(message)).finish();
}

function readerOf(type, options) {
  return (bytes) => type.toObject(type.decode(bytes), options);
}
