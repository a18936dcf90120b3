// A run as a lesson tells it: scenes with one sentence each, and within a scene the waves of its messages.

import { phrase } from "quorate/run/phrases";
import { stateAt } from "quorate/run/recording";
import { sentence } from "quorate/run/sentences";
import { pick, t } from "quorate/words";

/** The lane of the client, which a recording does not have. */
export const CLIENT = "client";

/** What a server tells a client. A leader's own empty entry has no client. */
const ANSWER = /^\w+: (refused|read |chosen|committed .*(\[|, )(?!no-op)\w)/;
/** A message from or to a server that is cut off. It has no step of its own. */
const NEVER_SENT = /^(\w+) -> (\w+) (\w+).*\(lost\)$/;
/** The transfer of a snapshot, which is no message of the protocol. A duplicate has no effects, and is not drawn. */
const FETCHED = /^has received the snapshot at \S+ of (\w+)$/;

/** `Server 1`, `Participant 2`, `Coordinator`. */
export function nameOf({ head }, lane) {
  if ([CLIENT, "c1", "c2", "d"].includes(lane)) {
    return t(`name.${lane}`);
  }
  return /^\d+$/.test(lane) ? t(`name.${head.source.kind === "commit" ? "participant" : "server"}`, { lane }) : lane;
}

/**
 * The scenes of a lesson, each `{first, last, text}` with places of steps. The first one is a still picture. A lesson
 * without `steps` is told by the events of its run.
 */
export function scenesOf({ steps }, recording) {
  if (!steps) {
    return scenesFrom(recording, -1, t("run.start"), t("scene.end"));
  }
  return steps.map((step, index) => ({ first: (steps[index - 1] ?? step).to + 1, last: step.to, text: pick(step) }));
}

/** The scenes after a place: one for each event that matters, between an opening and a closing sentence. */
export function scenesFrom(recording, start, opening, closing) {
  const scenes = [{ first: start + 1, last: start, text: opening }];
  const add = (last, text) => scenes.push({ first: scenes.at(-1).last + 1, last, text });
  for (let place = start + 1; place < recording.steps.length; place++) {
    const text = eventAt(recording, place) ?? (place === start + 1 ? plainly(recording, place) : undefined);
    if (text && text !== scenes.at(-1).text) {
      add(place, text);
    }
  }
  add(recording.steps.length - 1, closing);
  return scenes;
}

function plainly(recording, place) {
  const step = recording.steps[place];
  return step.kind === "lost" ? t("scene.lost", { from: nameOf(recording, step.from), name: nameOf(recording, step.node), text: kindOf(step) }) : sentence(step);
}

/** The sentence for a step that a beginner should notice, else undefined. */
function eventAt(recording, place) {
  const { kind, node, text, state } = recording.steps[place];
  if (node === undefined || !recording.lanes.includes(node)) {
    return text.endsWith("can be reached again") ? t("scene.healed") : undefined;
  }
  const name = nameOf(recording, node);
  if (kind === "client") {
    return t("scene.request", { name, text: phrase(text) });
  }
  if (kind === "fault" || text.startsWith("decides")) {
    return t("scene.event", { name, text: phrase(text) });
  }
  if (text === "next round timer") {
    return t("scene.retries", { name });
  }
  const now = state?.values ?? {};
  const before = (lane) => stateAt(recording, lane, place - 1).values ?? {};
  if (now.chosen && !recording.lanes.some((lane) => before(lane).chosen)) {
    return t("scene.chosen", { name, value: now.chosen });
  }
  const { role } = before(node);
  if (!now.role || now.role === role) {
    return undefined;
  }
  if (now.role === "leader" || role === "leader") {
    return now.role === "leader" ? t("scene.leads", { name }) : t("scene.steps-down", { name });
  }
  return role === "follower" && kind === "timer" ? t("scene.campaigns", { name }) : undefined;
}

function kindOf({ text }) {
  return text.split(" ")[0];
}

/** The messages of a step as `{from, to, name, lost}`, with requests of the client and answers to it. */
function arrowsAt({ steps }, place) {
  const step = steps[place];
  const { kind, node, from, text, told = [] } = step;
  const arrows = from === undefined ? [] : [{ from, to: node, name: kindOf(step), lost: kind === "lost" }];
  if (kind === "client") {
    arrows.push({ from: CLIENT, to: node, name: t("scene.asks") });
  }
  const [, source] = FETCHED.exec(text) ?? [];
  if (source && told.length > 0) {
    arrows.push({ from: source, to: node, name: t("value.snapshot") });
  }
  for (const [, sender, to, name] of told.map((line) => NEVER_SENT.exec(line.trim())).filter(Boolean)) {
    arrows.push({ from: sender, to, name, lost: true });
  }
  const answers = text.startsWith("decides") || told.some((line) => ANSWER.test(line.trim()));
  if (answers && awaitsAnswer(steps, node, place)) {
    arrows.push({ from: node, to: CLIENT, name: t("scene.answers") });
  }
  return arrows.filter(({ from: sender, to }) => sender !== to);
}

/** Whether the client has asked this process, and the process has not crashed since. */
function awaitsAnswer(steps, node, place) {
  return steps.slice(0, place + 1).findLast((step) => step.node === node && (step.kind === "client" || step.state?.down))?.kind === "client";
}

/** Consecutive messages of one name travel together: `{name, arrows, before}`, where `before` is the place they leave at. */
export function wavesOf(recording, { first, last }) {
  const waves = [];
  for (let place = first; place <= last; place++) {
    for (const arrow of arrowsAt(recording, place)) {
      if (waves.at(-1)?.name !== arrow.name) {
        waves.push({ name: arrow.name, arrows: [], before: arrow.to === CLIENT ? place : place - 1 });
      }
      waves.at(-1).arrows.push(arrow);
    }
  }
  return waves;
}

/** Whether a process is cut off from the network after the step at `place`. */
export function isCutOff(recording, lane, place) {
  const fault = recording.steps
    .slice(0, place + 1)
    .findLast(({ node, text }) => (node === lane && text === "is cut off") || ((node ?? lane) === lane && text.endsWith("can be reached again")));
  return fault?.text === "is cut off";
}
