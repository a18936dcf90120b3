// The picture of a lesson: the client and the processes with their logs, and messages that travel between them.

import { html, useEffect, useLayoutEffect, useRef, useState } from "preact";
import { CLIENT, isCutOff, nameOf, wavesOf } from "quorate/course/scenes";
import { laneClass, termClass } from "quorate/run/lanes";
import { parseMembers } from "quorate/run/members";
import { phrase } from "quorate/run/phrases";
import { stateAt } from "quorate/run/recording";
import { t } from "quorate/words";

const HEIGHT = 400;
/** Arrows keep this distance from the middle of a process. */
const RADIUS = 30;
/** Milliseconds for a wave of messages, and for all waves of a scene. */
const WAVE = 800;
const SCENE = 4000;

/**
 * Plays a scene. Afterwards its messages stay as arrows. The `picture` "roles" leaves out terms and logs, "members" has
 * each server's place in the configuration instead of its term, and "snapshots" adds the snapshots to the logs.
 */
export function Stage({ recording, scene, picture }) {
  const [element, width] = useWidth();
  const waves = wavesOf(recording, scene);
  const duration = Math.min(WAVE, SCENE / waves.length);
  const number = useWave(scene, waves.length, duration);
  const wave = waves[number];
  const place = wave?.before ?? scene.last;
  const spots = spotsOf([CLIENT, ...recording.lanes], width);
  const arrows = new Map((wave ? [wave] : waves).flatMap((each) => each.arrows).map((arrow) => [`${arrow.from} ${arrow.to}`, arrow]));
  const names = [...new Set(waves.map(({ name }) => name))];
  return html`<div class="theatre of-${recording.head.source.kind} ${picture ? `with-${picture}` : ""}" ref=${element} style=${{ height: HEIGHT }} aria-busy=${Boolean(wave)}>
      <svg aria-hidden="true" width=${width} height=${HEIGHT}>
        ${[...arrows].map(([key, { from, to, lost }]) => html`<${Arrow} key=${`${scene.last} ${number} ${key}`} from=${spots.get(from)} to=${spots.get(to)} lost=${lost} duration=${wave && duration} />`)}
      </svg>
      ${[...spots].map(([lane, spot]) => html`<${Actor} key=${lane} ...${{ recording, lane, spot, place, picture }} />`)}
    </div>
    <p class="waves">${names.length > 0 && t("scene.messages")} ${names.map((name) => html`<span key=${name} class=${name === wave?.name ? "now" : ""}>${name}</span>`)}</p>`;
}

function useWidth() {
  const element = useRef();
  const [width, setWidth] = useState(0);
  useLayoutEffect(() => {
    const measure = () => setWidth(element.current?.clientWidth ?? 0);
    const observer = new ResizeObserver(measure);
    observer.observe(element.current);
    measure();
    return () => observer.disconnect();
  }, []);
  return [element, width];
}

/** The number of the wave that is under way, or `all` when the scene is over. */
function useWave({ first, last }, all, duration) {
  const scene = `${first} ${last}`;
  const [state, setState] = useState({});
  const start = matchMedia("(prefers-reduced-motion: reduce)").matches ? all : 0;
  const number = state.scene === scene ? state.number : start;
  useEffect(() => {
    setState({ scene, number });
    const timer = number < all ? setTimeout(() => setState({ scene, number: number + 1 }), duration) : undefined;
    return () => clearTimeout(timer);
  }, [scene, number]);
  return number;
}

/** Two rows that bend outwards, so that no arrow crosses a process. The words of a process are on its outer side. */
function spotsOf(lanes, width) {
  const half = Math.ceil(lanes.length / 2);
  const used = Math.min(width, 200 * half + 80);
  const row = (members, way) =>
    members.map((lane, index) => {
      const room = used / members.length;
      const isInner = index > 0 && index < members.length - 1;
      return [lane, { x: (width - used) / 2 + room * (index + 0.5), y: HEIGHT / 2 + way * (isInner ? 88 : 52), room, above: way < 0 }];
    });
  const firstParticipant = lanes.indexOf("1");
  const top = lanes.includes("c1") ? lanes.filter((lane, index) => index < firstParticipant || !/^\d/.test(lane)) : lanes.slice(0, half);
  return new Map([...row(top, -1), ...row(lanes.filter((lane) => !top.includes(lane)), 1)]);
}

/** A lost message ends in a cross on its way. With a `duration`, a dot travels along the arrow. */
function Arrow({ from, to, lost, duration }) {
  const distance = Math.hypot(to.x - from.x, to.y - from.y);
  const angle = (Math.atan2(to.y - from.y, to.x - from.x) * 180) / Math.PI;
  const end = lost ? Math.max(RADIUS + 12, distance * 0.6) : distance - RADIUS;
  const head = lost ? "m-5-5l10 10m0-10l-10 10" : "m-7-4l7 4l-7 4";
  return html`<g class=${lost ? "flight lost" : "flight"} transform="translate(${from.x} ${from.y}) rotate(${angle}) translate(0 5)">
    <path d="M${RADIUS} 0H${end}${head}" />
    ${duration && html`<circle cx=${RADIUS} r="6" style="--way: ${end - RADIUS}px; animation-duration: ${duration}ms" />`}
  </g>`;
}

function Actor({ recording, lane, spot: { x, y, room, above }, place, picture }) {
  const state = lane === CLIENT ? {} : stateAt(recording, lane, place);
  const cut = isCutOff(recording, lane, place);
  const look = lane === CLIENT ? "asker" : laneClass(state);
  const facts = [...(state.down ? [t("run.down")] : shownFacts(picture, lane, state.values ?? {})), cut && t("scene.cut-off")].filter(Boolean);
  const snapshot = picture === "snapshots" && lane !== CLIENT && snapshotIndex(recording, lane, place);
  return html`<div class="actor ${above ? "above" : ""}" style=${{ left: x - room / 2, width: room, [above ? "bottom" : "top"]: (above ? HEIGHT - y : y) - 22 }}>
    <i class="disc ${look} ${cut ? "cut" : ""}" aria-hidden="true">${state.down ? "✕" : lane === CLIENT ? "" : lane}</i>
    <div>
      <b>${nameOf(recording, lane)}</b>
      <p>${facts.map((fact) => html`<span key=${fact}>${fact}</span> `)}</p>
      ${picture !== "roles" && html`<ol>
        ${snapshot && html`<li class="entry snapshot">${t("scene.snapshot", { index: snapshot })}</li>`}
        ${entriesOf(state).map((entry) => html`<${Entry} key=${`${entry.index} ${entry.term}`} ...${entry} />`)}
      </ol>`}
    </div>
  </div>`;
}

/** The last entry in the snapshot of a server. A crashed server has no values, but its snapshot is still on its disk. */
function snapshotIndex(recording, lane, place) {
  const { places, states } = recording.changes.get(lane);
  return states.findLast(({ down }, index) => !down && places[index] <= place)?.values?.snapshot;
}

function shownFacts(picture, lane, values) {
  const { role, members } = values;
  if (role && picture === "roles") {
    return [role === "leader" || role === "follower" ? t(`role.${role}`) : t("sign.candidate")];
  }
  if (role && picture === "members") {
    return [role !== "follower" && t(`role.${role}`), t(`seat.${parseMembers(members).get(lane) ?? "outside"}`)];
  }
  return factsOf(values);
}

/** The few values of a state that a beginner needs. */
function factsOf({ role, term, epoch, promised, chosen, phase, account, locked }) {
  const named = (name, value) => value && !["nothing", "0", "0.0"].includes(value) && `${t(`value.${name}`)} ${value}`;
  return [
    role && t(`role.${role}`),
    named("term", term),
    named("epoch", epoch),
    named("promised", promised),
    named("chosen", chosen),
    phase && phrase(phase),
    named("account", account),
    locked === "yes" && t("value.locked"),
  ];
}

/** The log. An acceptor of Basic Paxos has one entry: the proposal that it has accepted. */
function entriesOf({ log = [], values: { accepted = "", chosen } = {} }) {
  const [term, value] = accepted.split("=");
  return value ? [{ index: 1, term, value, held: value === chosen ? "committed" : "durable" }] : log;
}

/** A configuration such as `{1,2,3}->{1,2,4}` is shown as `123→124`, and without its term, which would look like a member. */
function Entry({ term, value = "", held }) {
  const members = value.startsWith("{") && value.replace(/[{},]/g, "").replace("->", "→");
  const word = members || value === "no-op" ? "" : term ? value : recordWord(value.split(" ")[0]);
  return html`<li class="entry ${termClass(term)} ${term ? held : ""}">${members || term}${word && html`<small>${word}</small>`}${term && html`<span class="unseen">${t(`held.${held}`)}</span>`}</li>`;
}

function recordWord(word) {
  return ["prepared", "end"].includes(word) ? t(`record.${word}`) : phrase(word);
}

/** The signs that the picture of this kind of run has. */
export function Legend({ recording: { head: { source: { kind, engine } } }, picture }) {
  const disc = (look) => html`<i class="disc ${look}"></i>`;
  const entry = (look, term, word) => html`<i class="entry ${look}">${term}${word && html`<small>${word}</small>`}</i>`;
  const arrow = (lost) => html`<svg width="32" height="14"><g class=${lost ? "flight lost" : "flight"}><path d=${lost ? "M0 7H24m-5-5l10 10m0-10l-10 10" : "M0 7H30m-7-4l7 4l-7 4"} /></g></svg>`;
  const own = {
    commit: { doubt: disc("doubt"), committed: disc("committed"), aborted: disc("aborted"), record: entry("term-0", "", phrase("commit")) },
    paxos: { accepted: entry("term-1 durable", "1.1", "X"), chosen: entry("term-1 committed", "1.1", "X") },
    log: { leader: disc("leader term-1"), candidate: disc("candidate term-1"), entry: entry("term-1 durable", "1", "foo"), safe: entry("term-1 committed", "1", "foo") },
  }[kind === "commit" ? kind : engine === "paxos" ? engine : "log"];
  const shown = {
    roles: { leader: own.leader, candidate: own.candidate },
    members: { ...own, learners: entry("term-1 durable", "123+45"), joint: entry("term-1 durable", "123→12345") },
    snapshots: { ...own, snapshot: entry("snapshot", t("scene.snapshot", { index: 3 })) },
  }[picture] ?? own;
  const signs = { ...shown, message: arrow(false), lost: arrow(true), down: disc("down"), cut: disc("cut") };
  return html`<ul class="signs" aria-label=${t("sign.all")}>
    ${Object.entries(signs).map(([name, sign]) => html`<li key=${name}><span aria-hidden="true">${sign}</span>${t(`sign.${name}`)}</li>`)}
  </ul>`;
}
