// The clock of the live cluster. The server calculates frames ahead of it; an action replaces the frames after it.

import { send } from "quorate/server";

/** Virtual milliseconds per real millisecond. */
export const SPEEDS = [1 / 20, 1 / 10, 1 / 5, 1 / 2, 1];

/** How far ahead frames are asked for, in virtual milliseconds. The next request leaves when half of it is left. */
const AHEAD = 4000;

/** A tab that was hidden goes on where it was. */
const TICK_MILLIS_MOST = 100;

export const prefersStill = () => matchMedia("(prefers-reduced-motion: reduce)").matches;

export class Playback {
  speed = SPEEDS[2];
  paused = prefersStill();
  /** Is called after each change but that of the time. */
  onChange = () => {};
  frames = [];
  #request;

  constructor() {
    this.begin("raft");
  }

  /** Begins a run with empty logs. The frame that is shown stays until the first one of this run is there. */
  begin(engine, faults = []) {
    this.run = { engine, seed: Math.floor(Math.random() * 2 ** 31), actions: faults.map((fault) => ({ at: 0, do: fault })) };
    this.now = 0;
    this.followsFullRun = false;
    this.#forgetFuture();
  }

  /** The actions that give another run the faults of this one. */
  faults() {
    const { servers, cuts } = this.frame;
    return [...servers.filter(({ down }) => down).map(({ id }) => `crash ${id}`), ...cuts.map((link) => `cut ${link}`)];
  }

  act(action) {
    this.now = Math.floor(this.now);
    this.run.actions.push({ at: this.now, do: action });
    this.#forgetFuture();
  }

  set(values) {
    Object.assign(this, values);
    this.onChange();
  }

  /** Pauses at the next frame. */
  step() {
    const next = this.frames.find(({ at }) => at > this.now);
    this.now = next?.at ?? this.until;
    this.set({ paused: true });
  }

  /** Pauses at the first frame from now on that has messages, and returns them. Without such a frame, nothing changes. */
  pauseAtMessages() {
    const frame = [this.frame, ...this.frames.filter(({ at }) => at > this.now)].find(({ messages }) => messages.length > 0);
    if (frame) {
      this.set({ now: frame === this.frame ? this.now : frame.at, paused: true });
    }
    return frame?.messages ?? [];
  }

  /** Is called for each picture of the browser, with the real time since the last one. */
  tick(millis) {
    if (!this.paused) {
      this.now = Math.min(this.until, this.now + Math.min(millis, TICK_MILLIS_MOST) * this.speed);
    }
    const frame = this.frames.findLast(({ at }) => at <= this.now);
    if (frame && frame !== this.frame) {
      this.set({ frame, engine: this.run.engine });
    }
    if (this.ends && this.now >= this.until) {
      this.begin(this.run.engine, this.faults());
      this.followsFullRun = true;
    } else if (!this.ends && !this.#request && !this.error && this.until - this.now < AHEAD / 2) {
      this.#fetch();
    }
  }

  /** The run up to now, as the player's address names it. */
  async scenario() {
    const { engine } = this.run;
    const now = Math.floor(this.now);
    const { text, steps } = await (await send("/api/live/scenario", { body: { ...this.run, from: now, until: now } })).json();
    return { kind: "script", engine, step: steps, text };
  }

  /** The clock stands until the server has answered, so nothing is shown that does not happen. */
  #forgetFuture() {
    this.#request?.abort();
    this.#request = undefined;
    this.set({ frames: [], until: this.now, ends: false, error: undefined });
  }

  async #fetch() {
    const request = (this.#request = new AbortController());
    const from = Math.floor(this.now);
    let change;
    try {
      change = await (await send("/api/live", { body: { ...this.run, from, until: from + AHEAD }, signal: request.signal })).json();
    } catch (error) {
      change = { error };
    }
    if (!request.signal.aborted) {
      this.#request = undefined;
      this.set(change);
    }
  }
}
