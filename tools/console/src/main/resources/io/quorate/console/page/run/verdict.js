// How a run ends.

import { html } from "preact";
import { Badge } from "quorate/parts";
import { phrase } from "quorate/run/phrases";
import { t } from "quorate/words";

const TONES = {
  agreed: "good", committed: "good", passed: "good",
  aborted: "calm", undecided: "calm",
  blocked: "warn", damaged: "warn", "no-quorum": "warn",
  disagreed: "bad", inconsistent: "bad", failed: "bad",
};

/** @param {object} properties `end` adds how this end compares with another one */
export function Verdict({ verdict: { verdict, why = [] }, end }) {
  const reasons = [end, ...why.map(phrase)].filter(Boolean);
  return html`<p class="verdict" title=${reasons.join("\n")}><${Badge} tone=${TONES[verdict]}>${t("run.end")} ${t(`verdict.${verdict}`)}<//> ${reasons.join("; ")}</p>`;
}
