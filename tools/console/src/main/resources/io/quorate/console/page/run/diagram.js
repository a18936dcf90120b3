// A run as a list of rows beside their picture. Only the rows in sight are drawn, so a long run costs no more than a
// short one.

import { html, useEffect, useLayoutEffect, useMemo, useRef, useState } from "preact";
import { Icon } from "quorate/parts";
import { membersOf } from "quorate/run/members";
import { Picture, ROW, gapOf } from "quorate/run/picture";
import { stateAt } from "quorate/run/recording";
import { phrase } from "quorate/run/phrases";
import { bundleText, sentence } from "quorate/run/sentences";
import { language } from "quorate/settings";
import { count, pick, t } from "quorate/words";

/** Rows drawn above and below what is in sight, so that scrolling shows no gap. */
const MARGIN = 12;
/** Below this width, lanes stand closer to leave room for words. */
const NARROW = 640;

/**
 * @param {object} properties `row` is the selected row or -1, `onOpen` goes into or out of a bundle, `changed` is the
 *   place from which this run differs from another one, `decisive` the place of the step that it is about, `id` tells
 *   two diagrams of a page apart
 */
export function Diagram({ id, recording, rows, row, onRow, onOpen, label, changed, decisive }) {
  const view = useRef();
  const [sight, setSight] = useState({ top: 0, height: 900, width: 900 });
  const gap = gapOf(recording.lanes, sight.width < NARROW);
  const width = gap * recording.lanes.length;
  const timed = recording.head.source.kind !== "script";
  const first = Math.max(0, Math.floor(sight.top / ROW) - MARGIN);
  const last = Math.min(rows.length - 1, Math.ceil((sight.top + sight.height) / ROW) + MARGIN);

  useEffect(() => {
    const element = view.current;
    const measure = () => setSight({ top: element.scrollTop, height: element.clientHeight, width: element.clientWidth });
    const observer = new ResizeObserver(measure);
    observer.observe(element);
    element.addEventListener("scroll", measure, { passive: true });
    return () => {
      observer.disconnect();
      element.removeEventListener("scroll", measure);
    };
  }, []);

  // The selected row stays away from the edges, so that the user sees what comes next.
  useLayoutEffect(() => {
    const element = view.current;
    const top = Math.max(0, row) * ROW;
    const edge = Math.min(5 * ROW, element.clientHeight / 4);
    if (top < element.scrollTop + edge) {
      element.scrollTop = top - edge;
    } else if (top + 3 * ROW + edge > element.scrollTop + element.clientHeight) {
      element.scrollTop = top + 3 * ROW + edge - element.clientHeight;
    }
  }, [row, rows]);

  const click = (event) => {
    const number = Number(event.target.closest("[data-row]")?.dataset.row ?? -1);
    if (rows[number]) {
      (event.detail === 2 || event.target.closest(".open") ? onOpen : onRow)(rows[number].type === "chapter" ? number + 1 : number);
    }
  };
  const states = recording.lanes.map((lane) => stateAt(recording, lane, rows[row]?.last ?? -1));
  const members = membersOf(states);
  const selected = row >= first && row <= last ? `${id}-${row}` : undefined;
  return html`<div class="diagram" ref=${view}>
    <div class="lane-names" aria-hidden="true">
      <span class="number">${timed && "ms"}</span>
      ${recording.lanes.map((lane) => {
        const role = members.size > 0 ? (members.get(lane) ?? "outside") : "member";
        return html`<b key=${lane} class=${role} style=${{ width: gap }}>${lane}${role !== "member" && html`<small>${t(`member.${role}`)}</small>`}</b>`;
      })}
    </div>
    <ol role="listbox" tabindex="0" aria-label=${label} aria-activedescendant=${selected} style=${{ height: rows.length * ROW }} onClick=${click}>
      ${rows.slice(first, last + 1).map((each, index) => {
        const number = first + index;
        const later = changed !== undefined && each.last >= changed;
        return html`<${Row} key=${number} id=${`${id}-${number}`} ...${{ steps: recording.steps, each, number, later, width, timed }} chosen=${number === row} decisive=${each.first <= decisive && decisive <= each.last} total=${rows.length} />`;
      })}
      <${Picture} recording=${recording} rows=${rows} first=${first} last=${last} row=${row} gap=${gap} />
    </ol>
  </div>`;
}

function Row({ id, steps, each, number, total, chosen, decisive, later, width, timed }) {
  const step = steps[each.first];
  const content = useMemo(() => {
    switch (each.type) {
      case "chapter":
        return html`<span class="story">${pick(each.chapter.story)}</span>`;
      case "bundle":
        return html`<span class="times">${each.last - each.first + 1}×</span><span class="text">${bundleText(steps, each)}</span><${Opener} icon="right" />`;
      default:
        return html`<${StepText} step=${step} />${each.within === each.first && html`<${Opener} icon="down" />`}`;
    }
  }, [each, language()]);
  const classes = ["row", chosen && "chosen", decisive && "decisive", later && "later", each.within !== undefined && "within"];
  return html`<li id=${id} data-row=${number} role="option" aria-selected=${chosen} aria-setsize=${total} aria-posinset=${number + 1}
    class=${classes.filter(Boolean).join(" ")} style=${{ top: number * ROW, height: ROW }}>
    <span class="number">${each.type === "chapter" ? "" : timed ? count(Number(step.at.toFixed(1))) : step.step + 1}</span>
    <span class="space" style=${{ width }}></span>
    ${content}
  </li>`;
}

/** What a mouse opens a bundle with; the diagram handles the click. */
function Opener({ icon }) {
  return html`<span class="open" title=${t("run.open")}><${Icon} name=${icon} /></span>`;
}

function StepText({ step }) {
  const [first, ...rest] = phrase(step.text).split(" ");
  const lost = step.kind === "lost" || step.kind === "idle";
  return html`<span class="text ${step.kind}">
    <span class="unseen">${sentence(step)}</span>
    <span aria-hidden="true">
      ${step.node && html`<span class="who">${step.from ? `${step.from} → ${step.node}` : step.node}</span>`}
      <b>${first}</b> <span class="rest">${rest.join(" ")}</span>${lost && html`<em> ${phrase(step.why)}</em>`}
    </span>
  </span>`;
}
