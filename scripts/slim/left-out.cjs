// A stub for the modules that client-node imports but quorate never uses.
'use strict';

class NotBundled {
  constructor() {
    throw new Error('this module is not included in the bundle: see scripts/bundle.ts');
  }
}

module.exports = {
  Agent: NotBundled,
  ProxyAgent: NotBundled,
  SocksProxyAgent: NotBundled,
  SocksClient: NotBundled,
  HttpProxyAgent: NotBundled,
  HttpsProxyAgent: NotBundled,
};
