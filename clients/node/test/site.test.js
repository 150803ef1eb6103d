// The site of an instance, and its choice of a node.
import assert from 'node:assert/strict';
import test from 'node:test';
import { defaultSite, nodesNear, withSite } from '../lib/site.js';
import { MembershipStateMachine } from '../lib/state-machine.js';

const NODES = ['https://n1:7402', 'https://n2:7402', 'https://n3:7402'];
const FILE = { urls: NODES.join(), nodeSites: ['fra', 'ams', 'hel'], site: 'ams' };

/**
 * @param {string} variable
 * @param {Parameters<typeof withSite>[0]} [given]
 */
function firstRequest(variable, given) {
  process.env.COORDINATOR_SITE = variable;
  const labels = withSite(given, defaultSite(FILE));
  const machine = new MembershipStateMachine('billing', 'a', NODES, 1n, { labels }, console, Infinity, nodesNear(labels, FILE));
  const request = /** @type {any} */ (machine.nextRequest(0));
  return [request.node, request.body.labels];
}

test('the label precedes the variable and the file', () => {
  for (let i = 0; i < 20; i++) { // the other nodes are shuffled
    assert.deepEqual(firstRequest('', /** @type {any} */ (new Map([['version', '2']]))), [NODES[1], { site: 'ams', version: '2' }]);
    assert.deepEqual(firstRequest(' hel\n'), [NODES[2], { site: 'hel' }]);
    assert.deepEqual(firstRequest('hel', { site: 'fra' }), [NODES[0], { site: 'fra' }]);
  }
});

test('an invalid name is refused', () => {
  assert.throws(() => firstRequest('eu west'), /COORDINATOR_SITE must be 1 to 63 of .*, was 'eu west'/);
});
