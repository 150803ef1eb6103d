import './lib/import-builtins.mjs';

export { CheckpointError, Member, RejectedError, SKIPPED, STOPPED, SupersededError } from './index.cjs';
