// The drawing beside the rows: lanes whose look is the state of the process, and messages as arrows.

import { html } from "preact";
import { laneClass } from "quorate/run/lanes";
import { sentAt, stateAt } from "quorate/run/recording";
import { rowAt } from "quorate/run/rows";

export const ROW = 28;
const MIDDLE = ROW / 2;
const HEAD = 5;
/** A bundle shows at most this many of its messages. */
const BUNDLE_ARROWS = 12;

/** The distance between two lanes. They stand closer if there are many, or if there is little room. */
export function gapOf(lanes, narrow) {
  return Math.max(24, Math.min(narrow ? 32 : 56, Math.floor((narrow ? 150 : 336) / lanes.length)));
}

export function Picture({ recording, rows, first, last, row, gap }) {
  const { lanes } = recording;
  const x = (lane) => gap * (lanes.indexOf(lane) + 0.5);
  const y = (number) => (number - first) * ROW + MIDDLE;
  const numbers = Array.from({ length: Math.max(0, last - first + 1) }, (_, index) => first + index);
  return html`<svg class="picture" aria-hidden="true" width=${gap * lanes.length} height=${numbers.length * ROW} style=${{ top: first * ROW }}>
    ${lanes.map((lane) => html`<${Lane} key=${lane} recording=${recording} rows=${rows} lane=${lane} first=${first} last=${last} x=${x(lane)} />`)}
    ${row >= 0 && rows[row]?.type === "step" && html`<${Way} recording=${recording} rows=${rows} row=${row} x=${x} y=${y} />`}
    ${numbers.map((number) => {
      const { type, first: from, last: to } = rows[number];
      const chosen = number === row ? "chosen" : "";
      if (type === "step") {
        return html`<g key=${number} class=${chosen}><${Mark} step=${recording.steps[from]} x=${x} y=${y(number)} width=${gap * lanes.length} /></g>`;
      }
      return type === "bundle" && html`<path key=${number} class="arrows ${chosen}" d=${bundlePath(recording.steps, from, to, x, y(number))} />`;
    })}
  </svg>`;
}

/** The line of one process, in pieces of one look each. */
function Lane({ recording, rows, lane, first, last, x }) {
  const pieces = [];
  for (let number = first - 1; number <= last; number++) {
    const state = stateAt(recording, lane, number < 0 ? -1 : rows[number].last);
    const name = `lane ${laneClass(state)}`;
    const from = Math.max(0, (number - first) * ROW + MIDDLE);
    const to = Math.min((last - first + 1) * ROW, from + (number < first ? MIDDLE : ROW));
    const piece = pieces.at(-1);
    if (piece?.name === name) {
      piece.to = to;
    } else {
      pieces.push({ name, from, to });
    }
  }
  return pieces.map((piece) => html`<path key=${piece.from} class=${piece.name} d="M${x} ${piece.from}V${piece.to}" />`);
}

/** How long the message of the selected step has been under way: along its sender's lane, from where it was sent. */
function Way({ recording, rows, row, x, y }) {
  const { first: place } = rows[row];
  const sent = sentAt(recording, place);
  if (sent === undefined || rowAt(rows, sent) >= row) {
    return null;
  }
  const at = x(recording.steps[place].from);
  return html`<path class="way" d="M${at} ${y(rowAt(rows, sent))}V${y(row)}" />`;
}

function Mark({ step, x, y, width }) {
  const at = x(step.node);
  if (step.from !== undefined && step.node !== undefined) {
    const lost = step.kind === "lost";
    return html`<path class=${lost ? "arrow lost" : "arrow"} d=${arrow(x(step.from), at, y, lost)} />`;
  }
  if (step.node === undefined) {
    return step.kind !== "client" && html`<path class="all" d="M4 ${y}H${width - 4}" />`;
  }
  const marks = {
    crash: `M${at - 5} ${y - 5}l10 10m0-10l-10 10`,
    fault: `M${at} ${y - 6}l6 6-6 6-6-6z`,
    timer: `M${at - 6} ${y}a6 6 0 1 1 12 0a6 6 0 1 1-12 0M${at} ${y - 3.5}V${y}H${at + 3}`,
    client: `M${at - 5} ${y - 5}h10v10h-10z`,
    node: `M${at - 4} ${y}a4 4 0 1 1 8 0a4 4 0 1 1-8 0`,
    idle: `M${at - 5} ${y}h10`,
  };
  const kind = step.kind === "fault" && step.state?.down ? "crash" : step.kind;
  return html`<path class="mark ${kind}" d=${marks[kind] ?? marks.node} />`;
}

/** An arrow, or a line that ends in a cross before it arrives. A message to oneself is a loop. */
function arrow(from, to, y, lost) {
  if (from === to) {
    return `M${from} ${y - 6}h9q5 0 5 6t-5 6h-7m${HEAD}-4l-${HEAD} 4l${HEAD} 4`;
  }
  const way = Math.sign(to - from);
  if (lost) {
    const end = to - way * 14;
    return `M${from} ${y}H${end}M${end - 4} ${y - 4}l8 8m0-8l-8 8`;
  }
  const end = to - way * 3;
  return `M${from} ${y}H${end}M${end - way * HEAD} ${y - 4}L${end} ${y}L${end - way * HEAD} ${y + 4}`;
}

function bundlePath(steps, first, last, x, middle) {
  const messages = [];
  for (let place = first; place <= last; place++) {
    if (steps[place].from !== undefined && steps[place].from !== steps[place].node) {
      messages.push(steps[place]);
    }
  }
  const shown = Math.min(BUNDLE_ARROWS, messages.length);
  const distance = Math.min(3, (ROW - 6) / shown);
  let path = "";
  for (let index = 0; index < shown; index++) {
    const step = messages[Math.floor((index * messages.length) / shown)];
    path += `M${x(step.from)} ${middle + (index - (shown - 1) / 2) * distance}H${x(step.node)}`;
  }
  return path;
}
