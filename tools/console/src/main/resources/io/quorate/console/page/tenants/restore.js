// The times to which one archive can restore a tenant, and the command for a chosen time.

import { html, useState } from "preact";
import { Bar, moment } from "quorate/cluster/archives";
import { quoted } from "quorate/keys/text";
import { useServer } from "quorate/server";
import { t } from "quorate/words";

const SECOND = 1000;

/** The first restorable time within the second that begins at `chosen`, or undefined. */
export function restorableTime(periods, chosen) {
  const period = periods.find(({ from, to }) => from < chosen + SECOND && chosen <= to);
  return period && Math.max(chosen, period.from);
}

export function Restore({ name, archive: { location, now, periods } }) {
  return html`<section class="restore">
    <h2>${t("archive.restorable-from", { location })}</h2>
    ${periods.length === 0 ? html`<p class="soft">${t("archive.nothing")}</p>` : html`<${Choice} ...${{ name, location, now, periods }} />`}
  </section>`;
}

function Choice({ name, location, now, periods }) {
  const fieldText = (millis) => moment(millis).slice(0, -1);
  const [text, setText] = useState(fieldText(periods.at(-1).to));
  const chosen = Date.parse(`${text}Z`);
  const time = restorableTime(periods, chosen);
  const from = periods[0].from - (periods[0].from % SECOND);
  return html`
    <div class="time-choice">
      <${Bar} periods=${periods} from=${from} to=${now} />
      <input type="range" aria-label=${t("restore.choose")} aria-valuetext=${text} min="0" max=${Math.floor((now - from) / SECOND)} value=${(chosen - from) / SECOND || 0}
        onInput=${(event) => setText(fieldText(from + event.target.valueAsNumber * SECOND))} />
    </div>
    <p class="headline soft"><span>${moment(from)}</span><span>${t("archive.now")}</span></p>
    <label>${t("restore.time")} <input type="datetime-local" step="1" value=${text} onInput=${(event) => setText(event.target.value)} /></label>
    <${Commands} ...${{ name, location, time }} />`;
}

/** The commands name the endpoints, because the user's shell may have those of another cluster. */
function Commands({ name, location, time }) {
  const { value } = useServer("/api/console");
  if (time === undefined) {
    return html`<p class="warn-text" role="status">${t("restore.gap")}</p>`;
  }
  const at = new Date(time).toISOString().replace(".000", "");
  const command = value && `quorate keyspace restore ${name} ${quoted(location)} --at ${at} --endpoints ${quoted(value.endpoints.join(","))} --replace`;
  return command && html`
    <p>${t("restore.preview")}</p><pre>${command} --dry-run</pre>
    <p>${t("restore.replace")}</p><pre>${command}</pre>
    <p class="soft">${t("restore.options")}</p>`;
}
