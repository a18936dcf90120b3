// The picture of a lesson about a history: a line for each client, with its operations from request to answer.

import { html } from "preact";
import { t } from "quorate/words";

/** The operations of a history in EDN. `call` and `answer` are numbers of its events. */
export function operationsOf(text) {
  const events = [...text.matchAll(/:process (\d+), +:type :(\w+), +:f :(\w+), +:value \["(\w+)" (\w+)\]/g)];
  return events.flatMap(([, process, type, f, key], call) => {
    const found = events.findIndex(([, other], later) => later > call && other === process);
    return type === "invoke" ? [{ process, f, key, value: events[found]?.[5] ?? "?", call, answer: found < 0 ? events.length - 1 : found }] : [];
  });
}

/** Shows the operations that have begun by the end of the scene. */
export function Clients({ operations, scene }) {
  const events = Math.max(...operations.map(({ answer }) => answer)) + 1;
  const processes = [...new Set(operations.map(({ process }) => process))].toSorted();
  return html`<div class="clients">
    ${processes.map((lane) => html`<div key=${lane}>
      <b><i class="disc asker" aria-hidden="true"></i>${t("name.numbered-client", { lane })}</b>
      <ol style="grid-template-columns: repeat(${events}, minmax(0, 1fr))">
        ${operations.filter(({ process, call }) => process === lane && call <= scene.last).map(({ f, key, value, call, answer }) => html`<li key=${call} class="${f} ${answer >= scene.first ? "now" : ""}" style="grid-column: ${call + 1} / ${answer + 2}">
          ${f === "read" ? t("scene.reads") : t("scene.writes")} <b>${key} = ${value}</b>
        </li>`)}
      </ol>
    </div>`)}
  </div>`;
}

export function ClientsLegend() {
  return html`<p class="signs">${t("sign.operation")}</p>`;
}
