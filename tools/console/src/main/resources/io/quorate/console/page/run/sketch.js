// A run as a small picture: every message as a thin line, and who leads.

import { html, useEffect, useRef, useState } from "preact";
import { laneClass } from "quorate/run/lanes";
import { fetchRecording } from "quorate/run/recording";

const WIDTH = 84;
const HEIGHT = 96;
/** Messages drawn at most; more would only make the picture grey. */
const MESSAGES = 150;

/** The last picture that is being fetched. One follows the other, so that a click on a scenario does not wait for all. */
let turn = Promise.resolve();

function inTurn(task) {
  const result = turn.then(task);
  turn = result.catch(() => {});
  return result;
}

/** Runs the scenario once its place comes into sight. Until then, and after an error, the picture is empty. */
export function Sketch({ scenario }) {
  const place = useRef();
  const [recording, setRecording] = useState();
  useEffect(() => {
    const stop = new AbortController();
    const observer = new IntersectionObserver(([entry]) => {
      if (entry.isIntersecting) {
        observer.disconnect();
        inTurn(() => stop.signal.aborted || fetchRecording({ scenario }, stop.signal)).then(
          (fetched) => stop.signal.aborted || setRecording(fetched),
          () => {},
        );
      }
    });
    observer.observe(place.current);
    return () => {
      observer.disconnect();
      stop.abort();
    };
  }, [scenario]);
  return html`<svg ref=${place} class="sketch" viewBox="0 0 ${WIDTH} ${HEIGHT}" aria-hidden="true">${recording && html`<${Lines} recording=${recording} />`}</svg>`;
}

function Lines({ recording }) {
  const { lanes, steps, changes } = recording;
  const x = (lane) => ((lanes.indexOf(lane) + 0.5) * WIDTH) / lanes.length;
  const y = (place) => ((place + 1) * HEIGHT) / (steps.length + 1);
  const pieces = lanes.flatMap((lane) => {
    const { places, states } = changes.get(lane);
    return states.map((state, index) => {
      const end = places[index + 1] ?? steps.length;
      return html`<path key=${`${lane}-${places[index]}`} class="lane ${laneClass(state)}" d="M${x(lane)} ${y(places[index])}V${y(end)}" />`;
    });
  });
  const every = Math.ceil(steps.length / MESSAGES);
  const messages = { message: "", lost: "" };
  steps.forEach((step, place) => {
    if (place % every === 0 && step.kind in messages && step.from !== step.node) {
      messages[step.kind] += `M${x(step.from)} ${y(place).toFixed(1)}H${x(step.node)}`;
    }
  });
  return html`${pieces}<path class="message" d=${messages.message} /><path class="message lost" d=${messages.lost} />`;
}

/** The operations of a history in EDN, a row for each process: `x=4` was written, `x→0` was read. */
export function HistorySketch({ text }) {
  const lines = text.matchAll(/:process (\d+), :type :(\w+), +:f :(\w+), +:value \["(\w+)" (\w+)\]/g);
  const events = [...lines].map(([, process, type, f, key, value]) => ({ process, type, label: key + (f === "read" ? "→" : "=") + value }));
  const processes = [...new Set(events.map(({ process }) => process))].toSorted();
  const x = (index) => ((index + 0.5) * WIDTH) / events.length;
  return html`<svg class="sketch" viewBox="0 0 ${WIDTH} ${HEIGHT}" aria-hidden="true">
    ${events.map(({ process, type }, index) => {
      if (type !== "invoke") {
        return null;
      }
      const found = events.findIndex((each, later) => later > index && each.process === process);
      const end = found < 0 ? events.length : found;
      const y = ((processes.indexOf(process) + 0.5) * HEIGHT) / processes.length;
      return html`<path class="bars" d="M${x(index)} ${y}H${x(end)}" /><text x=${(x(index) + x(end)) / 2} y=${y - 9}>${events[found]?.label}</text>`;
    })}
  </svg>`;
}
