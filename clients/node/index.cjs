// The package for `require`. Some test runners can't require an ES module, so lib is CommonJS, and index.js exports it again.
const { CheckpointError } = require('./lib/checkpoints.js');
const { Member, RejectedError, SupersededError } = require('./lib/member.js');

module.exports = { CheckpointError, Member, RejectedError, SupersededError };
