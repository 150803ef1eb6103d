export { CheckpointError, Member, RejectedError, SKIPPED, STOPPED, SupersededError } from './index.cjs';
