// Where import-builtins.mjs leaves the modules of Node.js for builtins.js. Empty if the package was loaded by `require`.
'use strict';

/** @type {Record<string, undefined>} typed so that builtins.js has the types of its `require` calls */
const imported = {};

module.exports = imported;
