import './lib/import-builtins.mjs';

export { CheckpointError, Member, RejectedError, SupersededError } from './index.cjs';
