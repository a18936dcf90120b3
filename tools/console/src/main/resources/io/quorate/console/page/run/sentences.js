// Runs and steps in words: for the panel, and for screen readers.

import { phrase } from "quorate/run/phrases";
import { count, pick, t } from "quorate/words";

/** The title of a scenario, else what distinguishes the run: the first sentence of its text, or the seed of a cluster. */
export function runName({ title, source: { kind, text } }) {
  if (title) {
    return pick(title);
  }
  if (kind === "world") {
    // A seed has 64 bits, which a number would round.
    const { seed, nodes } = JSON.parse(text.replace(/("seed"\s*:\s*)(-?\d+)(?=\s*[,}])/, '$1"$2"')).scenario;
    return t("run.world", { seed, nodes });
  }
  return text.replace(/^#\s*/, "").split(/\.\s|\n(?!#)/, 1)[0].replaceAll("\n# ", " ");
}

export function sentence(step) {
  const { kind, node = "", from = "", text, why } = step;
  return t(`step.${kind}`, { node, from, text: phrase(text), why: phrase(why) }).trim();
}

/** What a bundle has, the most frequent kind first: `8 RequestVote, 4 Vote`. */
export function bundleText(steps, { first, last }) {
  const kinds = new Map();
  for (let place = first; place <= last; place++) {
    const step = steps[place];
    const name = step.kind === "lost" ? t("step.some-lost") : phrase(step.text).split(" ")[0];
    kinds.set(name, (kinds.get(name) ?? 0) + 1);
  }
  return [...kinds].map(([name, number]) => `${name} ${count(number)}`).join(" · ");
}
