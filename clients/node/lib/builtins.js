// The modules of Node.js that this package uses.
//
// A bundle in the format of ES modules has no `require`. So index.js imports them first, by import-builtins.mjs.
'use strict';

const imported = require('./imported.js');

module.exports = {
  asyncHooks: imported.asyncHooks ?? require('node:async_hooks'),
  crypto: imported.crypto ?? require('node:crypto'),
  fs: imported.fs ?? require('node:fs'),
  http: imported.http ?? require('node:http'),
  https: imported.https ?? require('node:https'),
  net: imported.net ?? require('node:net'),
  path: imported.path ?? require('node:path'),
  timers: imported.timers ?? require('node:timers/promises'),
  util: imported.util ?? require('node:util'),
};
