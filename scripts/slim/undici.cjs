// The parts of undici that the Kubernetes client uses. Its index would also load fetch, WebSocket, caches and mocks.
'use strict';
Object.assign(require('../../node_modules/undici/lib/dispatcher/dispatcher').prototype, {
  request: require('../../node_modules/undici/lib/api/api-request'),
  connect: require('../../node_modules/undici/lib/api/api-connect'),
});
module.exports = {
  buildConnector: require('../../node_modules/undici/lib/core/connect'),
  Pool: require('../../node_modules/undici/lib/dispatcher/pool'),
  ProxyAgent: require('../../node_modules/undici/lib/dispatcher/proxy-agent'),
};
