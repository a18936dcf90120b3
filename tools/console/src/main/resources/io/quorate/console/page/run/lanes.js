// How a state looks on its lane, and which colour a term has.

const COLOURS = 7;

/** The style class of a term `4` or a ballot `3.2`. Ballots of one round differ by their node. */
export function termClass(term) {
  const [round, node = "0"] = String(term).split(".");
  const number = Number.parseInt(round, 10) + 3 * Number.parseInt(node, 16);
  return number > 0 ? `term-${((number - 1) % COLOURS) + 1}` : "term-0";
}

/** The term, epoch or ballot that a process is in, or the one whose value it has accepted. */
export function termOf({ values = {} }) {
  return values.term ?? values.epoch ?? values.accepted ?? values.promised ?? "0";
}

/**
 * What the lane's line shows: `down`, `leader`, `candidate` (it wants to lead), `accepted` and `chosen` for a value of
 * Paxos, `doubt` (a transaction waits for its outcome), `committed`, `aborted`, `locked`, or `idle`.
 */
export function laneLook({ down, values = {} }) {
  const { role, phase, locked, accepted = "nothing", chosen } = values;
  if (down) {
    return "down";
  }
  if (role) {
    return { leader: "leader", follower: "idle" }[role] ?? "candidate";
  }
  if (chosen || accepted !== "nothing") {
    return chosen ? "chosen" : "accepted";
  }
  if (values["in doubt"]) {
    return "doubt";
  }
  if (phase === "commit" || phase === "abort") {
    return phase === "commit" ? "committed" : "aborted";
  }
  return locked === "yes" ? "locked" : "idle";
}

const COLOURED = new Set(["leader", "candidate", "accepted", "chosen"]);

/** The style classes of a lane: its look, and the colour of its term if that matters. */
export function laneClass(state) {
  const look = laneLook(state);
  return COLOURED.has(look) ? `${look} ${termClass(termOf(state))}` : look;
}
