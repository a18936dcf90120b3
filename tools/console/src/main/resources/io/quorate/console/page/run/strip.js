// The whole run as a strip: who leads when, where chapters begin, and a slider to go anywhere.

import { html, useMemo } from "preact";
import { laneLook, termClass, termOf } from "quorate/run/lanes";
import { t } from "quorate/words";

/**
 * Pieces of time with one leader: `{from, to, term, twice}`, where `to` is the place after the last one, and `twice`
 * says that two processes lead one term.
 */
export function leadership(recording) {
  const leaders = new Map();
  const changes = [];
  for (const [lane, { places, states }] of recording.changes) {
    places.forEach((place, index) => changes.push({ place, lane, state: states[index] }));
  }
  changes.sort((one, other) => one.place - other.place);
  const pieces = [];
  for (const { place, lane, state } of changes) {
    if (laneLook(state) === "leader") {
      leaders.set(lane, termOf(state));
    } else {
      leaders.delete(lane);
    }
    const terms = [...leaders.values()];
    const newest = terms.toSorted((one, other) => Number.parseFloat(one) - Number.parseFloat(other)).at(-1);
    const next = { from: Math.max(0, place), term: newest, twice: terms.filter((each) => each === newest).length > 1 };
    const piece = pieces.at(-1);
    if (piece?.term !== next.term || piece?.twice !== next.twice) {
      pieces.push(next);
    }
  }
  return pieces.map((piece, index) => ({ ...piece, to: pieces[index + 1]?.from ?? recording.steps.length }));
}

export function Strip({ recording, place, onPlace }) {
  const band = useMemo(() => drawBand(recording), [recording]);
  return html`<div class="strip">
    ${band}
    <input type="range" min="-1" max=${recording.steps.length - 1} value=${place} aria-label=${t("run.place")}
      onInput=${(event) => onPlace(Number(event.target.value))} />
  </div>`;
}

function drawBand(recording) {
  const at = (number) => `${(100 * number) / Math.max(1, recording.steps.length)}%`;
  const pieces = leadership(recording).filter(({ from, to, term }) => term && to > from);
  return html`<div class="band" aria-hidden="true">
    ${pieces.map(({ from, to, term, twice }) => html`<i key=${from} class="${termClass(term)} ${twice ? "twice" : ""}" style=${{ left: at(from), width: at(to - from) }}></i>`)}
    ${recording.chapters.map((chapter) => html`<s key=${chapter.line} style=${{ left: at(chapter.place) }}></s>`)}
  </div>`;
}
