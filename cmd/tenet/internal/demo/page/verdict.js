// @ts-check
// The verdict, and the operations that prove a violation.
import { byId, grouped, setText, shape } from './draw.js';

/**
 * @typedef {import('./draw.js').Verdict} Verdict
 * @typedef {import('./draw.js').Violation} Violation
 */

/**
 * @param {string} style
 * @param {string} outcome
 * @param {string} evidence
 */
export function showOutcome(style, outcome, evidence) {
  byId('verdict').className = style;
  setText(byId('outcome'), outcome);
  setText(byId('evidence'), evidence);
}

/** @param {Verdict} verdict */
export function drawVerdict(verdict) {
  const { linearizable, undecided, violation } = verdict;
  if (violation) {
    showOutcome('invalid', '✗ Not linearizable', `${violation.ops.length} operations prove it`);
  } else if (undecided > 0) {
    showOutcome('waiting', '? Undecided', `${grouped(undecided)} operations: ${verdict.why}`);
  } else if (linearizable > 0) {
    showOutcome('valid', '✓ Linearizable', `${grouped(linearizable)} successful operations checked`);
  } else {
    showOutcome('waiting', 'No verdict yet', 'no operation has succeeded');
  }
  byId('proof').hidden = !violation;
  if (violation) {
    drawProof(violation);
  }
}

/**
 * Draws one bar for each operation, from its call to its return. Only the order
 * of these moments matters, so they are spaced evenly, and the text has the times.
 * @param {Violation} violation
 */
function drawProof(violation) {
  const ROW = 24;
  const LEFT = 190;
  const RIGHT = 800;
  const { ops } = violation;
  const moments = ops.flatMap((op) => (op.open ? [op.start] : [op.start, op.end])).sort((a, b) => a - b);
  /** @param {number} at */
  const x = (at) => LEFT + ((RIGHT - LEFT) * moments.indexOf(at)) / Math.max(1, moments.length - 1);
  /** @param {number} at */
  const since = (at) => ((at - moments[0]) * 1000).toFixed(1);

  const rows = ops.map((op, i) => {
    const end = op.open ? RIGHT + 10 : x(op.end);
    const when = op.open ? `from ${since(op.start)} ms, still open` : `${since(op.start)} to ${since(op.end)} ms`;
    const style = `${op.open ? 'open' : ''} ${op.culprit ? 'culprit' : ''}`;
    return shape('g', { class: style, transform: `translate(0 ${i * ROW})` },
      shape('text', { y: 17 }, `client ${op.client} at node ${op.node}`),
      shape('rect', { x: x(op.start), y: 6, width: Math.max(2, end - x(op.start)), height: 13, rx: 3 }),
      shape('text', { x: RIGHT + 24, y: 17 }, op.text),
      shape('text', { class: 'when', x: RIGHT + 190, y: 17 }, when));
  });
  byId('proof-ops').replaceChildren(shape('svg', { viewBox: `0 0 1160 ${ops.length * ROW}` }, ...rows));
  setText(byId('proof-text'), violation.sentence);
  const certified = violation.certified ? 'Brute force has confirmed that these operations have no valid order. ' : '';
  setText(byId('proof-note'), `${certified}A violation stays in the history. Turn the switch off to start a new one.`);
}
