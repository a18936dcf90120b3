// "What if": changes of a run, as requests to the server, in the address, and in words.

import { phrase } from "quorate/run/phrases";
import { t } from "quorate/words";

/** What can be done with a single message; the rest of what can be done names a process. */
const OF_MESSAGES = "drop|delay|duplicate|deliver";

/** `{after, do, message}` from the address, such as `61:drop:57` or `62:crash 1`. */
export function parseChange(text) {
  const [, after, verb, message, other] = new RegExp(`^(-?\\d+):(?:(${OF_MESSAGES}):(.+)|(.+))$`).exec(text) ?? [];
  if (after === undefined) {
    return undefined;
  }
  const change = { after: Number(after), do: verb ?? other };
  return verb ? { ...change, message: /^\d+$/.test(message) ? Number(message) : message } : change;
}

export function formatChange({ after, do: what, message }) {
  return message === undefined ? `${after}:${what}` : `${after}:${what}:${message}`;
}

/**
 * The messages that can be chosen at a place: the one that arrives there, and those under way after it. Each has the
 * number of the step `after` which a change finds it under way.
 */
export function messagesAt(recording, place, underWay) {
  const step = recording.steps[place];
  const arrived =
    step?.kind === "message" && step.message !== undefined
      ? [{ message: step.message, from: step.from, to: step.node, text: step.text, after: step.step - 1, arrived: true }]
      : [];
  const after = step?.step ?? -1;
  return [...arrived, ...underWay.map(({ message, from, to, text }) => ({ message, from, to, text, after, arrived: false }))];
}

/** What can be done with a message, by the kind of the run. */
export function messageActions(kind, message) {
  if (kind === "script") {
    return message.arrived ? ["drop", "delay", "duplicate"] : ["drop", "delay", "duplicate", "deliver"];
  }
  return kind === "commit" && message.arrived ? ["drop"] : [];
}

/** The same simulated cluster with the other consensus engine. */
export function otherEngine({ kind, engine }) {
  return kind === "world" && { after: -1, do: engine === "raft" ? "engine multi-paxos" : "engine raft" };
}

/** What can happen to a process now: `{name, do, values}`, where `name` and `values` make the word of the button. */
export function nodeActions(kind, node, state) {
  const action = (name, command, values = {}) => ({ name, do: command, values });
  if (kind === "script") {
    return state.down
      ? [action("restart", `restart ${node}`)]
      : [
          action("crash", `crash ${node}`),
          ...(state.timers ?? []).map((timer) => action("expire", `expire ${node} ${timer}`, { timer: phrase(`${timer.replaceAll("_", " ")} timer`) })),
          action("cut", `cut ${node}`),
          action("slow-disk", `disk ${node} slow`),
        ];
  }
  if (state.down) {
    return [];
  }
  return kind === "commit"
    ? [action("crash", `crash ${node}`), action("crash-back", `crash ${node} 600ms`), action("pause", `pause ${node} 600ms`), action("cut", `cut ${node}`)]
    : ["crash", "cut", "pause", "slow-disk", "power"].map((name) => action(`${name}-2s`, `${name} ${node} 2s`));
}

/** The change in words, told by the run that it changes. */
export function changeText(recording, { after, do: what, message }) {
  if (message === undefined) {
    return t("change.command", { command: what, after: after + 1 });
  }
  const step = recording.steps.find((each) => each.message === message);
  const sent = recording.steps.flatMap((each) => (each.sends ?? []).map((one) => ({ from: each.node, ...one }))).find((one) => one.message === message);
  const { from, to, text } = sent ?? { from: step?.from, to: step?.node, text: step?.text ?? String(message) };
  return t(`change.${what}`, { from, to, text: text.split(" ")[0], after: after + 1 });
}
