export { CheckpointError, Member, RejectedError, SupersededError } from './index.cjs';
