// Sliders for the three times of Raft's timing requirement. Each position is a measured cell of the server's table.

import { html, useEffect, useState } from "preact";
import { Failure, Loading } from "quorate/parts";
import { Challenges } from "quorate/play/challenges";
import { address, rename } from "quorate/route";
import { useServer } from "quorate/server";
import { count, t } from "quorate/words";

/** The times in milliseconds where the sliders start. */
const START = { broadcast: 10, timeout: 1500, mtbf: 10000 };
const TIMES = Object.keys(START);

const duration = (millis) => (millis < 1000 ? `${millis} ms` : `${millis / 1000} s`);
const percent = (thousandths) => `${(thousandths / 10).toFixed(1)}%`;
const has = (cell, times) => Object.entries(times).every(([name, value]) => cell[name] === value);

function meets({ given, atLeast = 0, atMost = 1000 }, cell) {
  return has(cell, given) && cell.served >= atLeast && cell.served <= atMost;
}

export function Timing({ playground, query }) {
  const { value, error, reload } = useServer("/api/playground/timing");
  if (!value) {
    return error ? html`<${Failure} error=${error} retry=${reload} />` : html`<${Loading} />`;
  }
  return html`<${Sliders} playground=${playground} query=${query} cells=${value} />`;
}

function Sliders({ playground: { id, goals }, query, cells }) {
  const stops = (name) => [...new Set(cells.map((cell) => cell[name]))];
  const addressed = () => Object.fromEntries(TIMES.map((name) => [name, stops(name).find((stop) => stop === Number(query.get(name))) ?? START[name]]));
  const [times, setTimes] = useState(addressed);
  useEffect(() => setTimes(addressed()), [query]);
  const move = (name, stop) => {
    const next = { ...times, [name]: stops(name)[stop] };
    setTimes(next);
    rename("play", id, next);
  };
  const cell = cells.find((each) => has(each, times));
  return html`<div class="bench">
    <div class="board">
      ${TIMES.map((name) => html`<label key=${name} class="slider">
        <span>${t(`timing.${name}`)}</span><b>${duration(times[name])}</b>
        <input type="range" min="0" max=${stops(name).length - 1} value=${stops(name).indexOf(times[name])} aria-valuetext=${duration(times[name])}
          onInput=${(event) => move(name, Number(event.target.value))} />
      </label>`)}
      <${Bars} cells=${cells.filter((each) => has(each, { broadcast: times.broadcast, mtbf: times.mtbf }))} chosen=${cell} />
      <p class="latest" role="status">${t("timing.result", { served: percent(cell.served), failures: count(cell.failures), elections: count(cell.elections) })}</p>
      <p class="soft">${t("timing.ratios", { low: ratio(times.timeout / times.broadcast), high: ratio(times.mtbf / times.timeout) })}</p>
    </div>
    <div class="notes">
      <${Challenges} goals=${goals} reached=${goals.map((goal) => meets(goal, cell))} solution=${(goal) => address("play", id, goal.solution)} />
      <p class="soft source">${t("timing.source")}</p>
    </div>
  </div>`;
}

function ratio(value) {
  return count(Number(value.toPrecision(2)));
}

/** The served writes for each election timeout. */
function Bars({ cells, chosen }) {
  const [width, floor, height] = [360 / cells.length, 150, 110];
  const label = `${t("timing.chart")}: ${cells.map(({ timeout, served }) => `${duration(timeout)} ${percent(served)}`).join(", ")}`;
  return html`<svg class="served" viewBox="0 0 360 174" role="img" aria-label=${label}>
    <text class="name" x="180" y="14">${t("timing.chart")}</text>
    ${cells.map((cell, index) => {
      const bar = Math.max(1, (cell.served * height) / 1000);
      return html`<g key=${cell.timeout} class=${cell === chosen ? "chosen" : ""} transform="translate(${(index + 0.5) * width} ${floor})">
        <rect x="-20" y=${-bar} width="40" height=${bar} rx="3" />
        <text y=${-bar - 5}>${percent(cell.served)}</text><text y="17">${duration(cell.timeout)}</text>
      </g>`;
    })}
  </svg>`;
}
