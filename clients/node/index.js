export { Member, RejectedError, SupersededError } from './index.cjs';
