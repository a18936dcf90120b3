// What there is to know about one step: the story, the states of all processes, and what follows.

import { html } from "preact";
import { Button } from "quorate/parts";
import { History } from "quorate/run/history";
import { Nodes } from "quorate/run/nodes";
import { chapterAt } from "quorate/run/recording";
import { Roles } from "quorate/run/roles";
import { sentence } from "quorate/run/sentences";
import { Verdict } from "quorate/run/verdict";
import { pick, t } from "quorate/words";

/**
 * @param {object} properties `before` is the place before the step, `original` is the run to compare with, if any;
 *   `decisive` is the place of the step that the run is about, `onStep` goes to the step with a number
 */
export function Facts({ recording, original, place, before, decisive, onStep }) {
  const step = recording.steps[place];
  const chapter = chapterAt(recording, place);
  const nodes = (run, label) => html`<${Nodes} recording=${run} place=${place} before=${before} label=${label} />`;
  return html`<div class="facts" tabindex="0" role="region" aria-label=${t("run.here")}>
    ${original
      ? html`<h2>${t("run.changed")}</h2>
          ${nodes(recording, t("run.changed"))}
          <h2>${t("run.as-written")}</h2>
          ${nodes(original, t("run.as-written"))}`
      : html`${chapter && html`<p class="story">${pick(chapter.story)}</p>`}
          ${place < 0 && decisive !== undefined && html`<${Decisive} step=${recording.steps[decisive]} onStep=${onStep} />`}
          <${Roles} recording=${recording} place=${place} />
          ${nodes(recording, t("run.states"))}`}
    <${Told} step=${step} />
    ${recording.operations.length > 0 && html`<h2>${t("run.history")}</h2><${History} operations=${recording.operations.map(historic)} onOpen=${(operation) => onStep(operation.step)} />`}
    ${!original && place === recording.steps.length - 1 && html`<${Verdict} verdict=${recording.verdict} />`}
  </div>`;
}

function Decisive({ step, onStep }) {
  return html`<p><${Button} icon="next" onClick=${() => onStep(step.step)}>${t("run.decisive")}: ${step.step + 1}<//></p>`;
}

function Told({ step }) {
  return html`<div class="told">
    <p>${step ? sentence(step) : t("run.start")}</p>
    ${step?.told && html`<ul class="code" lang="en">${step.told.map((line, index) => html`<li key=${index} class=${line.startsWith("  ") ? "then" : ""}>${line.trim()}</li>`)}</ul>`}
  </div>`;
}

/** An operation of a recording as one of the checker. */
function historic({ text, called, answered, ...rest }) {
  return { ...rest, f: text, call: called, answer: answered, result: answered === undefined ? undefined : null };
}
