// The actions that change a run at the place where the user stands.

import { html, useMemo, useRef, useState } from "preact";
import { useKeys } from "quorate/keyboard";
import { Button } from "quorate/parts";
import { messageActions, messagesAt, nodeActions, otherEngine } from "quorate/run/changes";
import { stateAt, underWay } from "quorate/run/recording";
import { t } from "quorate/words";

export function WhatIf({ recording, place, trial: { busy, error }, onChange }) {
  const { kind } = recording.head.source;
  const step = recording.steps[place];
  const [chosenNode, setNode] = useState();
  const [chosenMessage, setMessage] = useState();
  const [line, setLine] = useState("");
  const messages = useMemo(() => messagesAt(recording, place, kind === "script" ? underWay(recording, place) : []), [recording, place]);
  const message = messages.find((each) => each.message === chosenMessage) ?? messages[0];
  const node = chosenNode ?? step?.node ?? recording.lanes[0];
  const after = step?.step ?? -1;
  const engine = otherEngine(recording.head.source);
  const section = useRef();
  useKeys([{ key: "w", help: "if.open", run: () => section.current.querySelector("select").focus() }]);
  const submit = (event) => {
    event.preventDefault();
    onChange({ after, do: line.trim() });
  };
  return html`<section ref=${section} class="what-if" aria-labelledby="what-if">
    <h2 id="what-if">${t("if.title")}</h2>
    ${message && html`<div class="choice">
      <select class="messages" aria-label=${t("if.message")} value=${message.message} onChange=${(event) => setMessage(messages[event.target.selectedIndex].message)}>
        ${messages.map((each) => html`<option key=${each.message} value=${each.message}>${each.from} → ${each.to} ${each.text}${each.arrived ? "" : ` (${t("if.under-way")})`}</option>`)}
      </select>
      ${messageActions(kind, message).map((name) => html`<${Button} key=${name} disabled=${busy} onClick=${() => onChange({ after: message.after, do: name, message: message.message })}>${t(`if.${name}`)}<//>`)}
    </div>`}
    <div class="choice">
      <select aria-label=${t("if.node")} value=${node} onChange=${(event) => setNode(event.target.value)}>
        ${recording.lanes.map((lane) => html`<option key=${lane} value=${lane}>${t("if.this-node", { node: lane })}</option>`)}
      </select>
      ${nodeActions(kind, node, stateAt(recording, node, place)).map((action) => html`<${Button} key=${action.do} disabled=${busy} onClick=${() => onChange({ after, do: action.do })}>${t(`if.${action.name}`, action.values)}<//>`)}
    </div>
    ${engine && html`<div class="choice"><${Button} disabled=${busy} onClick=${() => onChange(engine)}>${t("if.engine")}<//></div>`}
    ${kind === "script" && html`<form class="choice" onSubmit=${submit}>
      <input class="code" aria-label=${t("if.line")} placeholder=${t("if.line-example")} value=${line} onInput=${(event) => setLine(event.target.value)} spellcheck="false" autocomplete="off" />
      <button class="button" disabled=${busy || !line.trim()}>${t("if.do")}</button>
    </form>`}
    ${error && html`<p class="problem" role="alert">${error.message}</p>`}
  </section>`;
}
