// The whole of a long run, of which only a part is loaded: traffic, faults and leaders over time.

import { html, useMemo } from "preact";
import { termClass } from "quorate/run/lanes";
import { lastNotAbove } from "quorate/run/recording";
import { count, t } from "quorate/words";

const HEIGHT = 40;
const BAND = 5;

/** @param {{recording: object, onPart: (step: number) => void}} properties `onPart` loads what begins with a step */
export function Overview({ recording, onPart }) {
  const { overview } = recording.head;
  const picture = useMemo(() => draw(overview), [overview]);
  const parts = overview.first.length;
  const from = recording.steps[0]?.step ?? 0;
  const to = recording.steps.at(-1)?.step ?? 0;
  const shown = lastNotAbove(overview.first, from);
  const end = lastNotAbove(overview.first, to) + 1;
  return html`<div class="overview">
    <svg viewBox="0 0 ${parts} ${HEIGHT}" preserveAspectRatio="none" aria-hidden="true">
      <rect class="shown" x=${shown} width=${Math.max(1, end - shown)} height=${HEIGHT} />
      ${picture}
    </svg>
    <input type="range" data-own-keys min="0" max=${parts - 1} value=${shown} aria-label=${t("run.part")}
      aria-valuetext=${t("run.part-value", { from: count(from + 1), to: count(to + 1) })}
      onChange=${(event) => onPart(overview.first[Number(event.target.value)])} />
  </div>`;
}

function draw({ until, messages, lost, faults, leaders }) {
  const most = Math.max(1, ...messages);
  const height = HEIGHT - BAND - 2;
  const bars = (numbers) => numbers.map((number, part) => (number > 0 ? `M${part + 0.5} ${height}v${-Math.max(1, (number / most) * height)}` : "")).join("");
  const x = (at) => (at / until) * messages.length;
  return html`
    <path class="messages" d=${bars(messages)} />
    <path class="lost" d=${bars(lost)} />
    ${leaders.map(({ at, node, term }, index) => html`<rect key=${`${at}-${node}`} class="leader ${termClass(term)}" x=${x(at)} y=${HEIGHT - BAND} height=${BAND} width=${Math.max(0, x(leaders[index + 1]?.at ?? until) - x(at))} />`)}
    <path class="faults" d=${faults.map(({ at }) => `M${x(at)} 0v${height}`).join("")} />
  `;
}
