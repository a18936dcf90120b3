// The crash map: what a transaction comes to if one process dies before one of its steps, and then another.

import { html, useMemo, useState } from "preact";
import { Badge, Button, Failure, Loading, Table, useTitle } from "quorate/parts";
import { address, go } from "quorate/route";
import { byLane, cellAt, cellPath, gridOf, laneOf } from "quorate/run/crashgrid";
import { useServer } from "quorate/server";
import { count, t } from "quorate/words";

const VERDICTS = { c: "committed", a: "aborted", b: "blocked", d: "damaged", i: "inconsistent" };
const TONES = { c: "good", a: "calm", b: "warn", d: "warn", i: "bad" };
const VOTES = ["yes", "no", "late-no"];
const MOST_PARTICIPANTS = 5;
/** Room for the names of the processes beside and above a map, in cells. */
const AXIS = 4;
/** After this time the dead come back, if they do. */
const BACK = "600ms";

export function View({ query }) {
  useTitle(t("crashes.title"));
  const votes = (query.get("votes") ?? "yes,yes,yes").split(",");
  const back = query.get("back") ?? "";
  const { value, error, reload } = useServer(`/api/crashes?${new URLSearchParams({ votes, ...(back && { back }) })}`);
  const [chosen, choose] = useState();
  const protocols = useMemo(
    () => value?.protocols.map((each) => ({ ...each, first: each.first.toSorted((one, other) => byLane(one.point, other.point)) })),
    [value],
  );
  const ask = (change) => go("crashes", "", { votes: votes.join(","), back, ...change });
  return html`<div class="page crashes">
    <header>
      <div>
        <h1>${t("crashes.title")}</h1>
        <p class="soft">${t("crashes.about")}</p>
      </div>
    </header>
    <${Choices} votes=${votes} back=${back} ask=${ask} />
    ${error && html`<${Failure} error=${error} retry=${reload} />`}
    ${!value && !error && html`<${Loading} />`}
    ${protocols && html`
      <${Legend} protocols=${protocols} />
      <div class="maps">${protocols.map((protocol) => html`<${Map} key=${protocol.protocol} protocol=${protocol} chosen=${chosen} choose=${choose} />`)}</div>
      <${Chosen} protocols=${protocols} chosen=${chosen} choose=${choose} votes=${votes} back=${back} />
      <${Costs} protocols=${protocols} />
    `}
  </div>`;
}

function Choices({ votes, back, ask }) {
  const vote = (index, value) => ask({ votes: votes.with(index, value).join(",") });
  return html`<div class="choice" role="group" aria-label=${t("crashes.choices")}>
    ${votes.map((value, index) => html`<label key=${index}>${t("crashes.vote", { node: index + 1 })}
      <select value=${value} onChange=${(event) => vote(index, event.target.value)}>${VOTES.map((each) => html`<option key=${each} value=${each}>${t(`vote.${each}`)}</option>`)}</select>
    </label>`)}
    <${Button} disabled=${votes.length >= MOST_PARTICIPANTS} label=${t("crashes.more")} onClick=${() => ask({ votes: [...votes, "yes"].join(",") })}>+<//>
    <${Button} disabled=${votes.length <= 1} label=${t("crashes.fewer")} onClick=${() => ask({ votes: votes.slice(0, -1).join(",") })}>−<//>
    <label class="checkbox"><input type="checkbox" checked=${back !== ""} onChange=${(event) => ask({ back: event.target.checked ? BACK : "" })} />${t("crashes.back")}</label>
  </div>`;
}

function Legend({ protocols }) {
  const present = Object.keys(VERDICTS).filter((letter) => protocols.some((protocol) => protocol.two[VERDICTS[letter]] > 0));
  return html`<ul class="legend">${present.map((letter) => html`<li key=${letter}><i class="cell ${VERDICTS[letter]}"></i>${t(`verdict.${VERDICTS[letter]}`)}</li>`)}</ul>`;
}

function Map({ protocol: { protocol, first, two }, chosen, choose }) {
  const grid = useMemo(() => gridOf(first), [first]);
  const marked = chosen?.protocol === protocol && grid.columns.has(chosen.second);
  const click = (event) => {
    const box = event.currentTarget.getBoundingClientRect();
    const unit = (grid.width + AXIS) / box.width;
    const cell = cellAt(grid, (event.clientX - box.left) * unit - AXIS, (event.clientY - box.top) * unit - AXIS);
    if (cell) {
      choose({ protocol, first: cell.first, second: cell.second });
    }
  };
  return html`<figure style=${{ flexGrow: grid.width + AXIS }}>
    <figcaption><b>${protocol}</b><${Shares} counts=${two} /></figcaption>
    <svg viewBox="${-AXIS} ${-AXIS} ${grid.width + AXIS} ${grid.height + AXIS}" aria-hidden="true" onClick=${click}>
      ${begins(grid.columns).map(([point, at]) => html`<text key=${`column ${point}`} x=${at} y="-1">${laneOf(point)}</text>`)}
      ${begins(grid.rows).map(([point, at]) => html`<text key=${`row ${point}`} x=${-AXIS} y=${at + 2}>${laneOf(point)}</text>`)}
      ${Object.keys(VERDICTS).map((letter) => html`<path key=${letter} class="cell ${VERDICTS[letter]}" d=${cellPath(grid, letter)} />`)}
      ${marked && html`<rect class="mark" x=${grid.columns.get(chosen.second) - 0.25} y=${grid.rows.get(chosen.first) - 0.25} width="1.5" height="1.5" />`}
    </svg>
  </figure>`;
}

/** The first point of each process. */
function begins(points) {
  return [...points].filter(([point], index, all) => index === 0 || laneOf(point) !== laneOf(all[index - 1][0]));
}

function Shares({ counts }) {
  const notable = ["inconsistent", "blocked", "damaged"].filter((name) => counts[name] > 0);
  return notable.length === 0
    ? html`<${Badge} tone="good">${t("crashes.none")}<//>`
    : notable.map((name) => html`<${Badge} key=${name} tone=${name === "inconsistent" ? "bad" : "warn"}>${count(counts[name])} ${t(`verdict.${name}`)}<//>`);
}

/** The chosen run in words. Its lists choose a run, too, without a mouse. */
function Chosen({ protocols, chosen = {}, choose, votes, back }) {
  const { protocol, first } = protocols.find((each) => each.protocol === chosen.protocol) ?? protocols[0];
  const point = first.find((each) => each.point === chosen.first) ?? first[0];
  const seconds = Object.entries(point.second).flatMap(([lane, verdicts]) => [...verdicts].map((verdict, index) => ({ point: `${lane}@${index + 1}`, verdict })));
  const second = seconds.find((each) => each.point === chosen.second);
  const verdict = (second ?? point).verdict;
  const crash = [point.point, second?.point].filter(Boolean).join(",");
  const text = [protocol, `vote=${votes.join(",")}`, back && `back=${back}`, `crash=${crash}`].filter(Boolean).join(" ");
  const list = (label, value, options, change) => html`<label>${label}
    <select value=${value} onChange=${(event) => choose({ protocol, first: point.point, ...change(event.target.value) })}>
      ${options.map(([name, words = name]) => html`<option key=${name} value=${name}>${words}</option>`)}
    </select>
  </label>`;
  return html`<section class="chosen" aria-label=${t("crashes.chosen")}>
    ${list(t("crashes.protocol"), protocol, protocols.map((each) => [each.protocol]), (value) => ({ protocol: value, first: undefined }))}
    ${list(t("crashes.first"), point.point, first.map((each) => [each.point, `${each.point} ${each.text}`]), (value) => ({ first: value }))}
    ${list(t("crashes.second"), second?.point ?? "", [["", t("crashes.no-second")], ...seconds.map((each) => [each.point])], (value) => ({ second: value }))}
    <span role="status"><${Badge} tone=${TONES[verdict]}>${t(`verdict.${VERDICTS[verdict]}`)}<//></span>
    <a class="button primary" href=${address("run", "", { kind: "commit", text })}>${t("crashes.play")}</a>
  </section>`;
}

function Costs({ protocols }) {
  const column = (name) => ({ name, title: t(`costs.${name}`), end: true, cell: (row) => row[name] });
  const columns = [{ name: "protocol", title: t("crashes.protocol"), cell: (row) => row.protocol }, column("messages"), column("forcedWrites"), column("delays"), column("allMessages")];
  return html`<h2>${t("costs.title")}</h2><p class="soft">${t("costs.about")}</p><${Table} label=${t("costs.title")} columns=${columns} rows=${protocols} keyOf=${(row) => row.protocol} />`;
}
