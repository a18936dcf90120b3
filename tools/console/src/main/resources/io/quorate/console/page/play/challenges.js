// The challenges of a playground. One that is solved stays solved while the playground is open.

import { html, useEffect, useRef } from "preact";
import { Badge, say } from "quorate/parts";
import { pick, t } from "quorate/words";

/** On a narrow screen the challenges stand below the board that a solution changes. */
function showBoard() {
  document.querySelector(".bench .board").scrollIntoView({ block: "nearest" });
}

/** `reached` tells for each goal whether it is reached now; `solution(goal)` is the address that reaches it. */
export function Challenges({ goals, reached, solution }) {
  const solved = useRef(new Set()).current;
  goals.forEach((goal, index) => reached[index] && solved.add(goal));
  const latest = [...solved].at(-1);
  useEffect(() => {
    if (latest) {
      say(`${t("play.solved")}: ${pick(latest.task)}`);
    }
  }, [latest]);
  return html`<section class="challenges" aria-labelledby="challenges">
    <h2 id="challenges">${t("play.challenges")}</h2>
    <ol>${goals.map((goal) => html`<li class=${solved.has(goal) ? "solved" : ""}>
      <p>${pick(goal.task)}</p>
      ${solved.has(goal) && html`<p class="soft"><${Badge} tone="good">${t("play.solved")}<//> ${pick(goal.why)}</p>`}
      <a href=${solution(goal)} onClick=${showBoard}>${t("play.solution")}</a>
    </li>`)}</ol>
  </section>`;
}
