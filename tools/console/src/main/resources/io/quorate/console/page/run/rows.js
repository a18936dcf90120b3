// The rows of the picture: a step each, or a bundle of the many steps that one line of the text causes.

import { lastNotAbove } from "quorate/run/recording";

/** A line of the text that causes more steps than this is a bundle until the user opens it. */
const SINGLE_STEPS = 3;

/**
 * Each row is `{type, first, last}`, with places of steps. `type` is `step`, `bundle`, or `chapter`, which stands
 * before its first step and has its `chapter`.
 *
 * @param {Set<number>} open the first places of the bundles that are open
 */
export function rowsOf(recording, open) {
  const rows = [];
  const { steps, chapters } = recording;
  let chapter = 0;
  const headings = (place) => {
    for (; chapter < chapters.length && chapters[chapter].place <= place; chapter++) {
      rows.push({ type: "chapter", first: place, last: place - 1, chapter: chapters[chapter] });
    }
  };
  for (let first = 0, last; first < steps.length; first = last + 1) {
    headings(first);
    last = lastOfLine(steps, first);
    if (last - first >= SINGLE_STEPS && !open.has(first)) {
      rows.push({ type: "bundle", first, last });
    } else {
      for (let place = first; place <= last; place++) {
        rows.push({ type: "step", first: place, last: place, within: last - first >= SINGLE_STEPS ? first : undefined });
      }
    }
  }
  headings(steps.length);
  return rows;
}

/** The last step that the same line of the text causes. */
export function lastOfLine(steps, first) {
  const { line } = steps[first];
  let last = first;
  while (line !== undefined && steps[last + 1]?.line === line) {
    last++;
  }
  return last;
}

/** The place of the step that the run is about, if it marks one. */
export function decisivePlace({ chapters, steps }) {
  const chapter = chapters.find(({ decisive }) => decisive);
  return chapter && lastOfLine(steps, chapter.place);
}

/** The row that shows the step at `place`; -1 before the first one. */
export function rowAt(rows, place) {
  let row = lastNotAbove(rows, place, (each) => each.first);
  while (row >= 0 && rows[row].type === "chapter") {
    row--;
  }
  return row;
}

/** `open`, and the bundle that has the step at `place` unless that is its last one. */
export function openAt(rows, open, place) {
  const { type, first, last } = rows[rowAt(rows, place)] ?? {};
  return type === "bundle" && place !== last ? new Set(open).add(first) : open;
}
