// Three servers, a network to cut, and clients that read and write. The address has the level and the moves.

import { html } from "preact";
import { Badge, Button, Failure } from "quorate/parts";
import { Challenges } from "quorate/play/challenges";
import { isStale, reaches, stepsOf } from "quorate/play/moves";
import { address, go } from "quorate/route";
import { useServer } from "quorate/server";
import { pick, t } from "quorate/words";

export function Replicas({ playground, query }) {
  const { id, levels, goals } = playground;
  const level = levels.find((each) => each === query.get("level")) ?? levels[0];
  const { value: table, error, reload } = useServer(`/api/playground?${new URLSearchParams({ id, level })}`);
  const wanted = query.get("moves") ?? "";
  const steps = stepsOf(playground, table ?? {}, wanted);
  const moves = table ? wanted.slice(0, steps.length) : wanted;
  const show = (change) => go("play", id, { level, moves, ...change });
  const button = (label, next, isPossible, icon) =>
    html`<${Button} icon=${icon} tone=${icon && "quiet"} aria-disabled=${String(!isPossible)} onClick=${() => isPossible && show({ moves: next })}>${label}<//>`;
  return html`<div class="bench" aria-busy=${String(!table && !error)}>
    <div class="board">
      <fieldset>
        <legend>${t("play.level")}</legend>
        ${levels.map((each) => html`<${Button} key=${each} aria-pressed=${String(each === level)} onClick=${() => show({ level: each })}>${t(`read.${each}`)}<//>`)}
        <p class="soft">${t(`read.${level}-about`)}</p>
      </fieldset>
      <${Picture} playground=${playground} steps=${steps} />
      <p class="latest" role="status">${!table && !error ? t("state.loading") : steps.length > 0 ? html`<${Told} playground=${playground} step=${steps.at(-1)} />` : t("play.begin")}</p>
      ${error && html`<${Failure} error=${error} retry=${reload} />`}
      <fieldset class="moves">
        <legend class="unseen">${t("play.moves")}</legend>
        ${playground.moves.map((move, index) => button(moveText(playground, move), moves + index, Boolean(table?.[moves + index])))}
      </fieldset>
      <div>${button(t("play.undo"), moves.slice(0, -1), moves !== "", "undo")}${button(t("play.restart"), "", moves !== "", "first")}</div>
    </div>
    <div class="notes">
      <${Challenges} goals=${goals} reached=${goals.map((goal) => reaches(goal, level, steps))}
        solution=${(goal) => address("play", id, { level: goal.level, moves: goal.solution })} />
      ${steps.length > 0 && html`<${Verdict} playground=${playground} steps=${steps} />`}
      <p class="soft source">${t("play.source")}</p>
    </div>
  </div>`;
}

function moveText({ keys }, move) {
  return t(`move.${move.do}`, { ...move, client: move.client && t(`client.${move.client}`), key: pick(keys[move.key]) });
}

/** How a read or a write has ended: a tone and a few words. */
function outcome(step) {
  if (step.result !== "done") {
    return step.result === "unknown" ? ["warn", t("play.unknown")] : ["warn", t("play.refused")];
  }
  return step.do === "write" ? ["good", t("play.done")] : isStale(step) ? ["bad", t("play.stale", step)] : ["good", t("play.fresh", step)];
}

function Told({ playground, step }) {
  const [tone, text] = step.server ? outcome(step) : [];
  return html`${moveText(playground, step)} ${text && html`<${Badge} tone=${tone}>${text}<//>`}`;
}

function Verdict({ playground, steps }) {
  const { broken } = steps.at(-1);
  return html`<section aria-labelledby="so-far">
    <h2 id="so-far">${t("play.history")}</h2>
    <ol class="made">${steps.map((step) => html`<li><${Told} playground=${playground} step=${step} /></li>`)}</ol>
    <h3>${t("play.verdict")}</h3>
    <ul class="judged">${playground.judged.map((level) => html`<li key=${level}>
      <${Badge} tone=${broken.includes(level) ? "bad" : "good"}>${t(`check.${broken.includes(level) ? "violated" : "holds"}`)}<//> ${t(`read.${level}`)}
    </li>`)}</ul>
  </section>`;
}

/** The middle of each server's box. */
const SERVERS = [[72, 116], [72, 200], [288, 158]];
const [WIDTH, BOX_WIDTH, BOX_HEIGHT] = [360, 132, 64];

/** The values on each server, and the last request. The texts around it say the same. */
function Picture({ playground, steps }) {
  const keys = Object.keys(playground.keys);
  const last = steps.at(-1);
  const servers = last?.servers ?? SERVERS.map(() => Object.fromEntries(keys.map((key) => [key, 0])));
  const isCut = steps.findLast((step) => step.do === "cut" || step.do === "heal")?.do === "cut";
  const clients = [...new Set(playground.moves.map(({ client }) => client).filter(Boolean))];
  const x = (client) => ((clients.indexOf(client) + 0.5) * WIDTH) / clients.length;
  const values = (state) => keys.map((key) => `${pick(playground.keys[key])} = ${state[key]}`);
  const name = (index) => (index === 0 ? t("play.leader", { server: 1 }) : t("play.server", { server: index + 1 }));
  const [toX, toY] = SERVERS[last?.server - 1] ?? [];
  return html`<svg class="replicas" viewBox="0 0 ${WIDTH} 236" role="img" aria-label=${servers.map((state, index) => `${name(index)}: ${values(state).join(", ")}`).join("; ")}>
    <path class="wire" d="M72 116V200" />
    <path class="wire ${isCut ? "cut" : ""}" d="M138 116L222 150M138 200L222 166" />
    ${isCut && html`<path class="rift" d="M184 88l-10 22 12 22-12 24 12 24-12 22 8 24" />`}
    ${toX && html`<g key=${steps.length} class="request ${outcome(last)[0]}">
      <path d="M${x(last.client)} 34L${toX} ${toY - BOX_HEIGHT / 2 - 4}" /><circle cx=${toX} cy=${toY - BOX_HEIGHT / 2 - 4} r="4" />
    </g>`}
    ${clients.map((client) => html`<g key=${client} class="client ${client === last?.client ? "acting" : ""}" transform="translate(${x(client)} 19)">
      <rect x="-38" y="-15" width="76" height="30" rx="15" /><text y="5">${t(`client.${client}`)}</text>
    </g>`)}
    ${servers.map((state, index) => html`<g key=${index} class="server ${keys.some((key) => state[key] !== servers[0][key]) ? "behind" : ""}" transform="translate(${SERVERS[index]})">
      <rect x=${-BOX_WIDTH / 2} y=${-BOX_HEIGHT / 2} width=${BOX_WIDTH} height=${BOX_HEIGHT} rx="10" />
      <text class="name" y="-14">${name(index)}</text>
      ${values(state).map((text, line) => html`<text class=${keys.length === 1 ? "value only" : "value"} y=${keys.length === 1 ? 16 : 5 + 17 * line}>${text}</text>`)}
    </g>`)}
  </svg>`;
}
