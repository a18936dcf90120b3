// The field that finds steps by their text.

import { html, useRef, useState } from "preact";
import { useKeys } from "quorate/keyboard";
import { Icon } from "quorate/parts";
import { t } from "quorate/words";

/** The next place in the direction `way` whose step has the text, or -1. */
export function findStep(steps, text, place, way) {
  const wanted = text.trim().toLowerCase();
  for (let at = place + way; at >= 0 && at < steps.length; at += way) {
    const { text: what = "", told = [], why = "" } = steps[at];
    if ([what, why, ...told].some((each) => each.toLowerCase().includes(wanted))) {
      return at;
    }
  }
  return -1;
}

/** Goes from one step with a text to the next, with Enter, or back, with Shift and Enter. */
export function Find({ recording, place, onFound }) {
  const [text, setText] = useState("");
  const [missed, setMissed] = useState(false);
  const field = useRef();
  useKeys([{ key: "/", help: "help.find", run: () => field.current.focus() }]);
  const press = (event) => {
    if (event.key === "Escape") {
      field.current.blur();
    } else if (event.key === "Enter" && text.trim()) {
      const found = findStep(recording.steps, text, place, event.shiftKey ? -1 : 1);
      setMissed(found < 0);
      if (found >= 0) {
        onFound(found);
      }
    }
  };
  return html`<label class="search ${missed ? "missed" : ""}">
    <${Icon} name="search" />
    <input ref=${field} type="search" value=${text} aria-label=${t("run.find")} placeholder=${t("run.find")} aria-invalid=${missed}
      onInput=${(event) => {
        setText(event.target.value);
        setMissed(false);
      }} onKeyDown=${press} />
    ${missed && html`<span role="status">${t("run.not-found")}</span>`}
  </label>`;
}
