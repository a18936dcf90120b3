// The states of all processes at one place of a run, side by side: values as a table, logs as boxes.

import { html } from "preact";
import { laneClass, termClass } from "quorate/run/lanes";
import { phrase } from "quorate/run/phrases";
import { stateAt } from "quorate/run/recording";
import { t, words } from "quorate/words";

/** Values that begin with a term or a ballot, and have its colour. */
const NUMBERED = new Set(["term", "epoch", "used", "promised", "accepted"]);
/** Boxes of a log that fit; the oldest ones give way. */
const BOXES = 12;

/**
 * @param {object} properties `place` is where the run stands, `before` the place that it comes from: what differs
 *   between them is marked
 */
export function Nodes({ recording, place, before, label }) {
  const rows = recording.lanes.map((lane) => ({
    lane,
    state: stateAt(recording, lane, place),
    old: stateAt(recording, lane, before),
  }));
  const shared = sharedValues(rows.map(({ state }) => state));
  const names = [...new Set(rows.flatMap(({ state }) => Object.keys(state.values ?? {})))].filter((name) => !shared.has(name));
  const logs = rows.map(({ state }) => state.log ?? []);
  const newest = Math.max(0, ...logs.map((log) => log.at(-1)?.index ?? 0));
  const oldest = Math.max(1, Math.min(newest - BOXES + 1, ...logs.map((log) => log[0]?.index ?? newest)), newest - BOXES + 1);
  const indexes = newest > 0 ? Array.from({ length: newest - oldest + 1 }, (_, offset) => oldest + offset) : [];
  const wide = logs.some((log) => log.some((entry) => !entry.term));
  return html`<div class="nodes" tabindex="0" role="region" aria-label=${label}>
    <table>
      <thead><tr>
        <th scope="col"><span class="unseen">${t("run.node")}</span></th>
        ${names.map((name) => html`<th key=${name} scope="col">${wordFor("value", name)}</th>`)}
        ${newest > 0 && html`<th scope="col" class=${wide ? "" : "end"}>${t("run.log")}</th>`}
        ${!wide && indexes.map((index) => html`<th key=${index} scope="col" class="index">${index}</th>`)}
      </tr></thead>
      <tbody>
        ${rows.map(({ lane, state, old }) => html`<tr key=${lane} class=${state.down ? "down" : ""}>
          <th scope="row"><i class="lane-dot ${laneClass(state)}"></i>${lane}</th>
          ${state.down
            ? html`<td colspan=${names.length}>${t("run.down")}</td>`
            : names.map((name) => html`<${Value} key=${name} name=${name} value=${state.values?.[name]} old=${old.values?.[name]} />`)}
          ${newest > 0 && !wide && html`<td></td>`}
          ${!wide && indexes.map((index) => html`<td key=${index} class="index"><${Entry} entry=${entryAt(state, index)} old=${entryAt(old, index)} /></td>`)}
          ${wide && html`<td class="records">${(state.log ?? []).map((entry) => html`<span key=${entry.index} class="record ${entry.held}">${entry.value}</span>`)}</td>`}
        </tr>`)}
      </tbody>
      ${newest > 0 && !wide && html`<tfoot><tr>
        <td colspan=${names.length + 1}></td>
        <th scope="row" class="end">${t("run.copies")}</th>
        ${indexes.map((index) => html`<td key=${index} class="index">${copies(rows.map(({ state }) => entryAt(state, index)))}</td>`)}
      </tr></tfoot>`}
    </table>
    ${shared.size > 0 && html`<p class="shared">${[...shared].map(([name, value]) => html`<span key=${name}>${wordFor("value", name)} <b>${value}</b></span>`)}</p>`}
  </div>`;
}

/** Values that are the same everywhere and would only fill a column. */
function sharedValues(states) {
  const running = states.filter((state) => !state.down && state.values);
  const members = running[0]?.values.members;
  return new Map(members !== undefined && running.every((state) => state.values.members === members) ? [["members", members]] : []);
}

/** The word for a name or value of the recording; names of other protocols stand for themselves. */
function wordFor(kind, name) {
  const word = `${kind}.${name}`;
  return word in words ? t(word) : phrase(name);
}

function Value({ name, value = "", old = "" }) {
  return html`<td class=${value === old ? "" : "changed"}><span class=${NUMBERED.has(name) && /^\d/.test(value) ? `term ${termClass(value)}` : ""}>${wordFor(name, value)}</span></td>`;
}

/** How many processes hold the most frequent entry: a majority alone does not commit it. */
function copies(entries) {
  const terms = entries.filter(Boolean).map((entry) => entry.term);
  return Math.max(0, ...terms.map((term) => terms.filter((each) => each === term).length));
}

function entryAt(state, index) {
  const log = state.log ?? [];
  return log[index - (log[0]?.index ?? 1)];
}

function Entry({ entry, old }) {
  if (!entry) {
    return old ? html`<span class="entry gone" title=${t("entry.gone")}></span>` : null;
  }
  const changed = old?.term === entry.term && old?.held === entry.held ? "" : "changed";
  const plain = entry.value === "no-op" || entry.value === undefined;
  const title = t(`entry.${entry.held}`, { index: entry.index, term: entry.term, value: entry.value ?? "" });
  return html`<span class="entry ${termClass(entry.term)} ${entry.held} ${changed}" title=${title}>
    ${entry.term}${!plain && html`<small>${entry.value}</small>`}<span class="unseen">${t(`held.${entry.held}`)}</span>
  </span>`;
}
