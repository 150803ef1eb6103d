// The package for `require`. Node.js 18 can't require an ES module, so lib is CommonJS, and index.js exports it again.
const { Member, RejectedError, SupersededError } = require('./lib/member.js');

module.exports = { Member, RejectedError, SupersededError };
