// A play is a text with one digit for each move. The server's table has the outcome of every possible text.

/** The moves with their outcomes, up to the first one that is not possible. */
export function stepsOf(playground, table, moves) {
  const steps = [];
  for (let made = 1; made <= moves.length && Object.hasOwn(table, moves.slice(0, made)); made++) {
    steps.push({ ...playground.moves[moves[made - 1]], ...table[moves.slice(0, made)] });
  }
  return steps;
}

/** Whether a read has returned something else than the leader has. */
export function isStale({ do: what, result, key, value, servers }) {
  return what === "read" && result === "done" && value !== servers[0][key];
}

/** The words by which a goal can ask for a step. */
function factsOf(step) {
  const { do: what, client, result, servers, broken } = step;
  const age = what === "read" && result === "done" ? [isStale(step) ? "stale" : "fresh"] : [];
  const behind = Object.keys(servers[0]).reduce((sum, key) => sum + servers[0][key] - servers[2][key], 0);
  return [what, client, result, ...age, `behind-${behind}`, ...broken.map((level) => `breaks-${level}`)];
}

/** A goal is reached at its level by steps that have its facts, in its order. */
export function reaches(goal, level, steps) {
  const matches = (wanted, step) => wanted?.split(" ").every((fact) => factsOf(step).includes(fact));
  return level === goal.level && steps.reduce((found, step) => found + (matches(goal.steps[found], step) ? 1 : 0), 0) === goal.steps.length;
}
