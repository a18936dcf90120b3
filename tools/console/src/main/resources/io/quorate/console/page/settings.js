// Language, theme and shortcuts: what the user has chosen, else what the browser says.

import { useEffect, useReducer } from "preact";

const listeners = new Set();

/** Storage can be forbidden, as for files in some browsers. Then a choice lasts as long as the page. */
const chosen = {};

function read(name) {
  try {
    return localStorage.getItem(`quorate.${name}`) ?? chosen[name];
  } catch {
    return chosen[name];
  }
}

export function choose(name, value) {
  chosen[name] = value;
  try {
    localStorage.setItem(`quorate.${name}`, value);
  } catch {
    // The value in `chosen` serves.
  }
  applySettings();
  listeners.forEach((listener) => listener());
}

/** `en` or `zh`. */
export function language() {
  return read("language") ?? (navigator.language.startsWith("zh") ? "zh" : "en");
}

/** `system`, `light` or `dark`. */
export function theme() {
  return read("theme") ?? "system";
}

/** Whether single characters are shortcuts. Speech input types them by accident, so they can be switched off. */
export function singleKeys() {
  return read("single-keys") !== "off";
}

export function applySettings() {
  const root = document.documentElement;
  root.lang = language() === "zh" ? "zh-CN" : "en";
  root.dataset.theme = theme();
}

/** Draws the component again after each change of a setting. */
export function useSettings() {
  const [, redraw] = useReducer((count) => count + 1, 0);
  useEffect(() => {
    listeners.add(redraw);
    return () => listeners.delete(redraw);
  }, []);
}
