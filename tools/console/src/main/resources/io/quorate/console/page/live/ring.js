// The servers of the live cluster in a ring, with their links, timers and messages.

import { html, useEffect, useState } from "preact";
import { prefersStill } from "quorate/live/playback";
import { termClass } from "quorate/run/lanes";
import { t } from "quorate/words";

const RING = 192;
const SERVER = 36;
const TIMER = SERVER + 7;
/** Messages keep to the right of their link, so the two directions do not meet. */
const LANE = 6;
const ENTRIES = 6;
/** With reduced motion, messages stand at this part of their way, and timers move in steps of this many milliseconds. */
const STILL = { way: 0.35, millis: 200 };

function placeOf(id) {
  const angle = (2 * Math.PI * (id - 1)) / 5;
  return { x: RING * Math.sin(angle), y: -RING * Math.cos(angle) };
}

/** The point at a part of the way between the edges of two servers. */
function along(from, to, part, aside = 0) {
  const [a, b] = [placeOf(from), placeOf(to)];
  const length = Math.hypot(b.x - a.x, b.y - a.y);
  const [dx, dy] = [(b.x - a.x) / length, (b.y - a.y) / length];
  const way = TIMER + (length - 2 * TIMER) * part;
  return { x: a.x + dx * way - dy * aside, y: a.y + dy * way + dx * aside };
}

const move = ({ x, y }) => `translate(${x.toFixed(1)} ${y.toFixed(1)})`;
const partOf = ([begin, end], now) => Math.max(0, Math.min(1, (now - begin) / (end - begin || 1)));

/** The properties that make a shape a button. */
function button(label, run) {
  const onKeyDown = (event) => {
    if (event.key === "Enter" || event.key === " ") {
      event.preventDefault();
      run();
    }
  };
  return { role: "button", tabindex: 0, "aria-label": label, onClick: run, onKeyDown };
}

export const toggle = ({ id, down }) => `${down ? "restart" : "crash"} ${id}`;
export const roleText = ({ down, role }) => (down ? t("live.down") : t(`role.${role}`));

export function Ring({ playback, onMessage }) {
  const { frame, engine } = playback;
  const ids = frame.servers.map(({ id }) => id);
  const links = ids.flatMap((one, index) => ids.slice(index + 1).map((other) => [one, other]));
  const act = (action) => playback.act(action);
  // The servers come first in the order of the Tab key. Links end at their edges, so they hide nothing.
  return html`<svg class="ring" viewBox="-262 -282 524 528" role="group" aria-label=${t("live.ring")}>
    ${frame.servers.map((server) => html`<${Server} key=${server.id} server=${server} frame=${frame} engine=${engine} act=${act} />`)}
    ${links.map(([one, other]) => html`<${Link} key=${one + other} one=${one} other=${other} cut=${frame.cuts.includes(`${one} ${other}`)} act=${act} />`)}
    <${Moving} playback=${playback} onMessage=${onMessage} />
  </svg>`;
}

function Server({ server, frame, engine, act }) {
  const { id, down, role, term, log, votes } = server;
  const place = placeOf(id);
  const look = down ? "down" : role === "leader" || role === "follower" ? role : "campaigning";
  const campaigns = look === "campaigning";
  const tally = { role: roleText(server), votes: votes.length, all: frame.servers.length };
  const termText = t(`term.${engine}`, { term });
  const state = campaigns ? t("live.tally", tally) : tally.role;
  // For control by voice, the label has all words of the button in their order. So the tooltip is outside it.
  const values = { server: id, role: down ? state : t("live.state", { term: termText, state }) };
  const label = down ? t("live.restart", values) : t("live.kill", values);
  const first = Math.max(frame.firstIndex, Math.max(...frame.servers.map((each) => each.log.at(-1)?.index ?? 0)) - ENTRIES + 1);
  const side = place.y < 0 ? -1 : 1;
  return html`<g><title>${label}</title><g class="server ${look} ${termClass(term ?? 0)}" transform=${move(place)} ...${button(label, () => act(toggle(server)))}>
    <circle class="reach" r=${TIMER + 6} />
    <circle class="track" r=${TIMER} />
    <circle class="body" r=${SERVER} />
    <text class="name" y=${down ? 9 : 2}>${id}</text>${" "}
    ${!down && html`<text class="term" y="19">${termText}</text>`}${" "}
    <text class="role" y=${side * 60 + 5}>${tally.role}${campaigns && ` ${tally.votes}/${tally.all}`}</text>
    ${campaigns && frame.servers.map((voter, column) => html`<circle key=${`v${voter.id}`} class=${votes.includes(voter.id) ? "vote granted" : "vote"}
      r="4" cy="-27" transform="rotate(${(column - 2) * 24})" />`)}
    ${Array.from({ length: ENTRIES }, (_, column) => {
      const entry = log.find(({ index }) => index === first + column);
      return html`<rect key=${first + column} class=${entryClass(entry)} x=${column * 14 - 41} y=${side * 79 - 6} width="11" height="11" rx="2.5" />`;
    })}
  </g></g>`;
}

export const entryClass = (entry) => (entry ? `slot ${entry.held} ${termClass(entry.term)}` : "slot");

function Link({ one, other, cut, act }) {
  const label = cut ? t("live.heal", { one, other }) : t("live.cut", { one, other });
  const [a, b] = [along(one, other, 0.05), along(one, other, 0.95)];
  const [c, d] = [along(one, other, 0.3), along(one, other, 0.7)];
  const line = (from, to) => `M${from.x} ${from.y}L${to.x} ${to.y}`;
  // Diagonals cross at a third of their length, so only their middle is wide.
  const isSide = other - one === 1 || other - one === 4;
  const [e, f] = isSide ? [c, d] : [along(one, other, 0.42), along(one, other, 0.58)];
  return html`<g class=${cut ? "wire cut" : "wire"} ...${button(label, () => act(`${cut ? "heal" : "cut"} ${one} ${other}`))}>
    <title>${label}</title>
    <path class="reach" d=${line(a, b)} />
    <path class="reach wide" d=${line(e, f)} />
    <path class="line" d=${line(a, b)} />
    <g class="sign" transform=${move(along(one, other, 0.5))}><circle r="10" /><path d="M-4-4 4 4M4-4-4 4" /></g>
  </g>`;
}

/** What moves between frames. Only this is drawn again for each picture of the browser. */
function Moving({ playback, onMessage }) {
  const [, setTime] = useState();
  useEffect(() => {
    let next = requestAnimationFrame(function draw() {
      setTime(playback.now);
      next = requestAnimationFrame(draw);
    });
    return () => cancelAnimationFrame(next);
  }, []);
  const { servers, messages, at } = playback.frame;
  const still = prefersStill();
  const now = Math.max(at, still ? playback.now - (playback.now % STILL.millis) : playback.now);
  // Of the messages that a server sends at one instant, one shows its name.
  const named = messages.filter(({ answer, purpose }) => !answer && purpose !== "heartbeat");
  const showsName = (message) => named.findLast(({ from, flight }) => from === message.from && flight[0] === message.flight[0]) === message;
  return html`<g class="moving">
    ${servers.filter(({ timer }) => timer).map(({ id, timer }) => {
      const left = 1 - partOf(timer, now);
      return html`<circle key=${id} class=${left < 0.3 ? "timer low" : "timer"} r=${TIMER} pathLength="1"
        stroke-dasharray="${left.toFixed(4)} 1" transform="${move(placeOf(id))} rotate(-90)" />`;
    })}
    ${messages.map((message) => {
      const { number, from, to, purpose, answer, flight, name } = message;
      const place = along(from, to, still ? STILL.way : partOf(flight, now), LANE);
      // A press stops the clock, or the message would be gone before the click ends. Tab skips messages that move.
      return html`<g key=${`m${number}`} class="packet" transform=${move(place)} ...${button(t("live.message", { name, from, to }), () => onMessage(messages, message))}
        tabindex=${playback.paused ? 0 : -1} onPointerDown=${() => playback.set({ paused: true })}>
        <circle class="reach" r="13" />
        <circle class="dot ${purpose} ${answer ? "answer" : ""}" r=${purpose === "heartbeat" ? 5 : 8} />
        ${showsName(message) && html`<text y="-14">${name}</text>`}
      </g>`;
    })}
  </g>`;
}
