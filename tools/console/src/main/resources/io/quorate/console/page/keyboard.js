// Keys of the page. Each view names its keys, and the help dialog lists what is in force.

import { useEffect, useRef } from "preact";
import { singleKeys } from "quorate/settings";

/** Sets of keys in force, the newest last. */
const active = [];

/**
 * Puts keys into force while the component is shown.
 *
 * @param {Array<{key: string, help?: string, run: (event: KeyboardEvent) => void}>} keys `key` is as in
 *   `KeyboardEvent.key`, with `Shift+` before it if that must be held; `help` names the word that explains it
 */
export function useKeys(keys) {
  const entry = useRef({ keys });
  entry.current.keys = keys;
  useEffect(() => {
    const own = entry.current;
    active.push(own);
    return () => active.splice(active.indexOf(own), 1);
  }, []);
}

/** The keys in force that have an explanation. */
export function explainedKeys() {
  return active.flatMap((entry) => entry.keys).filter((key) => key.help);
}

function nameOf(event) {
  const shift = event.shiftKey && event.key.length > 1;
  return (shift ? "Shift+" : "") + event.key;
}

/** Text fields, lists and dialogs need their keys themselves; buttons and links need Space and Enter. */
function isTaken(event) {
  const target = event.target;
  if (event.defaultPrevented || event.ctrlKey || event.altKey || event.metaKey || !(target instanceof Element)) {
    return true;
  }
  if (target.closest("input:not([type=range]), textarea, select, dialog, [data-own-keys]")) {
    return true;
  }
  return (event.key === " " || event.key === "Enter") && target.closest("button, a, summary") !== null;
}

function press(event) {
  if (isTaken(event) || (/^\S$/.test(event.key) && !singleKeys())) {
    return;
  }
  const name = nameOf(event);
  for (const entry of active.toReversed()) {
    const key = entry.keys.find((each) => each.key === name);
    if (key) {
      event.preventDefault();
      key.run(event);
      return;
    }
  }
}

addEventListener("keydown", press);
