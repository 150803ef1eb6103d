// The modules of Node.js that this package uses. A bundle in the format of ES modules has no `require` for them.
'use strict';

module.exports = {
  asyncHooks: process.getBuiltinModule('node:async_hooks'),
  crypto: process.getBuiltinModule('node:crypto'),
  diagnostics: process.getBuiltinModule('node:diagnostics_channel'),
  fs: process.getBuiltinModule('node:fs'),
  http: process.getBuiltinModule('node:http'),
  https: process.getBuiltinModule('node:https'),
  net: process.getBuiltinModule('node:net'),
  os: process.getBuiltinModule('node:os'),
  path: process.getBuiltinModule('node:path'),
  threads: process.getBuiltinModule('node:worker_threads'),
  timers: process.getBuiltinModule('node:timers/promises'),
  util: process.getBuiltinModule('node:util'),
};
