// A recording of a run: lines of JSON become steps, chapters, and the state of each lane at any place.

import { send } from "quorate/server";

/** The newest recordings by request, so that one more change, or one less, runs only what is new. */
const recent = new Map();
const RECENT = 8;

/** Runs what the request says, see `POST /api/run`. */
export async function fetchRecording(request, signal) {
  const name = JSON.stringify(request);
  const recording = recent.get(name) ?? parseRecording(await (await send("/api/run", { body: request, signal })).text());
  recent.delete(name);
  recent.set(name, recording);
  if (recent.size > RECENT) {
    recent.delete(recent.keys().next().value);
  }
  return recording;
}

/** The index of the last of the items, ascending by `number`, that is not above `limit`, or -1. */
export function lastNotAbove(items, limit, number = (item) => item) {
  let low = 0;
  let high = items.length;
  while (low < high) {
    const middle = (low + high) >> 1;
    if (number(items[middle]) <= limit) {
      low = middle + 1;
    } else {
      high = middle;
    }
  }
  return low - 1;
}

export function parseRecording(text) {
  return readRecording(JSON.parse(`[${text.trim().replaceAll("\n", ",")}]`));
}

/**
 * Places are indexes into `steps`; place -1 is before the first step.
 *
 * @param {object[]} lines as the server sends them
 */
export function readRecording(lines) {
  const [head] = lines;
  const steps = [];
  const chapters = [];
  const operations = [];
  let verdict = { verdict: "", why: [] };
  const changes = new Map(head.lanes.map((lane) => [lane, { places: [-1], states: [head.states?.[lane] ?? {}] }]));
  for (const line of lines) {
    if (line.step !== undefined) {
      if (line.state && changes.has(line.node)) {
        changes.get(line.node).places.push(steps.length);
        changes.get(line.node).states.push(line.state);
      }
      steps.push(line);
    } else if (line.chapter !== undefined) {
      chapters.push({ line: line.chapter, story: line.story, place: steps.length, decisive: line.decisive });
    } else if (line.operations) {
      operations.push(...line.operations);
    } else if (line.verdict !== undefined) {
      verdict = line;
    }
  }
  return { head, lanes: head.lanes, steps, chapters, operations, verdict, changes };
}

/** The state of a lane after the step at `place`. */
export function stateAt(recording, lane, place) {
  const { places, states } = recording.changes.get(lane);
  return states[lastNotAbove(places, place)];
}

/** The place of the step with this number, or of the nearest one that the recording has. */
export function placeOf(recording, number) {
  const first = recording.steps[0]?.step ?? 0;
  return Math.max(-1, Math.min(recording.steps.length - 1, number - first));
}

/** The story at a place: the introduction before the first step, and the conclusion, if there is one, after the last. */
export function chapterAt({ chapters, steps }, place) {
  const reached = place === steps.length - 1 ? steps.length : place;
  return chapters.findLast((chapter) => chapter.place <= reached) ?? chapters[0];
}

/** Messages that are under way after the step at `place`, the oldest first. */
export function underWay(recording, place) {
  const messages = new Map();
  for (let index = 0; index <= place; index++) {
    const step = recording.steps[index];
    if (step.message !== undefined) {
      messages.delete(step.message);
    }
    for (const sent of step.sends ?? []) {
      if (!sent.lost) {
        messages.set(sent.message, { from: step.node, ...sent });
      }
    }
  }
  return [...messages.values()];
}

/** The place at which the message of a step was sent, or undefined if the recording does not tell. */
export function sentAt(recording, place) {
  const step = recording.steps[place];
  if (step.sent !== undefined) {
    return lastNotAbove(recording.steps, step.sent, (each) => each.at);
  }
  if (step.message !== undefined) {
    for (let index = place - 1; index >= 0; index--) {
      if (recording.steps[index].sends?.some((sent) => sent.message === step.message)) {
        return index;
      }
    }
  }
  return undefined;
}

/** The first place at which two runs differ, or the end of the shorter one. */
export function firstDifference(one, other) {
  const shared = Math.min(one.steps.length, other.steps.length);
  for (let place = 0; place < shared; place++) {
    if (!isSame(one.steps[place], other.steps[place])) {
      return place;
    }
  }
  return shared;
}

/** Whether all processes come to the same states. */
export function endsAlike(one, other) {
  const end = (run) => JSON.stringify(run.lanes.map((lane) => stateAt(run, lane, run.steps.length)));
  return end(one) === end(other);
}

function isSame(one, other) {
  return ["kind", "node", "from", "text", "at"].every((name) => one[name] === other[name]);
}
