// Programs with wrapped jobs for the Node.js client: PROGRAM POOL URL. README.md describes them.
'use strict';

const { setTimeout: sleep } = require('node:timers/promises');
const { Member, SKIPPED } = require('coordinator-client');

const [program, pool, nodes] = process.argv.slice(2);
const member = new Member(pool, 'a', { nodes, logger: console });

/** @type {(text: string) => void} */
const event = (text) => console.log(`EVENT ${Math.round(performance.now())} ${text}`);

/** The helper of all jobs. */
const onPrimary = member.primaryOnly((_, /** @type {() => unknown} */ job) => job());

async function awaitLease() {
  for (let i = 0; i < 1200 && await onPrimary(() => {}) === SKIPPED; i++) await sleep(50);
}

/** @param {() => Promise<unknown>} job that a tick starts, and doesn't await. The shutdown begins meanwhile */
async function startFromTick(job) {
  await awaitLease();
  const wrapped = member.primaryOnly(async () => {
    await sleep(100);
    void member.leave();
    await job();
  });
  await member.primaryOnly(() => void wrapped())();
  await running;
}

/** @type {Record<string, () => Promise<unknown>>} */
const programs = {
  'several-jobs': () => Promise.all(['invoices', 'reminders', 'cleanup'].map((name) => {
    event(`called ${name}`);
    return onPrimary(() => event(`ran ${name}`));
  })),

  async 'beside-long-job'() {
    /** @type {(value?: unknown) => void} */
    let end = () => {};
    event('called long');
    await new Promise((began) => onPrimary(() => {
      event('ran long');
      began(undefined);
      return new Promise((resolve) => (end = resolve));
    }).then(began));
    await onPrimary(() => event('ran short'));
    end();
  },

  ticks: () => Promise.all([0, 1].map(async (tick) => {
    await sleep(4000 * tick);
    event(`called ${tick}`);
    await onPrimary(async () => {
      event(`began ${tick}`);
      await sleep(500);
      event(`ended ${tick}`);
    });
  })),

  'unawaited-job': () => startFromTick(() => onPrimary(() => event('recorded'))),

  recursion() {
    /** @type {(number: number) => Promise<unknown>} */
    const readPage = member.primaryOnly(async (_, /** @type {number} */ number) => {
      event(`page ${number}`);
      await sleep(10);
      if (number < 6) await readPage(number + 1);
    });
    return startFromTick(() => readPage(1));
  },

  async 'next-round'() {
    await awaitLease();
    /** @type {(round: number) => Promise<unknown>} */
    const poll = member.primaryOnly(async (_, /** @type {number} */ round) => {
      event(`round ${round}`);
      await sleep(10);
      if (round === 3) void member.leave();
      if (round < 20) void poll(round + 1);
    });
    await poll(1);
    await running;
  },

  async 'endless-loop'() {
    await awaitLease();
    await member.primaryOnly(async function drain() {
      member.unelectable('maintenance');
      let steps = 0;
      while (steps < 60 && await onPrimary(() => sleep(250)) !== SKIPPED) steps++;
      event(steps < 60 ? 'loop refused' : 'loop gave up');
    })();
  },
};

const running = member.run();
programs[program]().then(() => member.leave()).then(() => event('closed'));
