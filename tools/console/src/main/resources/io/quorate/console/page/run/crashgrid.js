// Where the runs of a crash map stand: a row for each first crash, a column for each second one.

/** Cells between the steps of two processes. */
const GAP = 1;
/** A process that repeats itself gives equal results without end. So many of them are drawn. */
const REPEATED = 3;

/**
 * @param {Array<{point: string, second: object}>} first as the server sends it
 * @returns {{rows: Map, columns: Map, width: number, height: number, cells: object[]}} where the points `c1@4` of the
 *   first and of the second crash stand; a cell is `{first, second, verdict}`
 */
export function gridOf(first) {
  const lengths = new Map(lanesOf(first).map((lane) => [lane, 0]));
  for (const { second } of first) {
    for (const [lane, verdicts] of Object.entries(second)) {
      lengths.set(lane, Math.max(lengths.get(lane), withoutRepetition(verdicts).length));
    }
  }
  const columns = placed([...lengths].flatMap(([lane, length]) => Array.from({ length }, (_, index) => `${lane}@${index + 1}`)));
  const rows = placed(first.map(({ point }) => point));
  const cells = first.flatMap(({ point, second }) =>
    Object.entries(second).flatMap(([lane, verdicts]) =>
      [...verdicts].map((verdict, index) => ({ first: point, second: `${lane}@${index + 1}`, verdict })),
    ),
  );
  return { rows, columns, cells, width: Math.max(...columns.values()) + 1, height: Math.max(...rows.values()) + 1 };
}

export function laneOf(point) {
  return point.split("@")[0];
}

/** Coordinators come first, as in the picture of a run. */
export function byLane(one, other) {
  return Number(other.startsWith("c")) - Number(one.startsWith("c"));
}

function lanesOf(first) {
  return [...new Set(first.flatMap(({ point, second }) => [laneOf(point), ...Object.keys(second)]))].toSorted(byLane);
}

function withoutRepetition(verdicts) {
  let length = verdicts.length;
  while (length > REPEATED && verdicts[length - 1] === verdicts[length - 1 - REPEATED]) {
    length--;
  }
  return verdicts.slice(0, length);
}

/** Puts the points side by side, with a gap where another process begins. */
function placed(points) {
  let at = 0;
  return new Map(
    points.map((point, index) => {
      at += index === 0 ? 0 : 1 + (laneOf(point) === laneOf(points[index - 1]) ? 0 : GAP);
      return [point, at];
    }),
  );
}

/** What matters is drawn larger, so it stands out without its colour, too. */
const INSET = { c: 0.1, a: 0.3, b: 0.02, d: 0.02, i: -0.12 };

/** One path for all cells of a verdict. */
export function cellPath({ cells, rows, columns }, verdict) {
  const inset = INSET[verdict];
  const side = 1 - 2 * inset;
  return cells
    .filter((cell) => cell.verdict === verdict && columns.has(cell.second))
    .map(({ first, second }) => `M${columns.get(second) + inset} ${rows.get(first) + inset}h${side}v${side}h${-side}z`)
    .join("");
}

/** The cell at a point of the picture, or undefined. */
export function cellAt({ cells, rows, columns }, x, y) {
  return cells.find(({ first, second }) => columns.get(second) === Math.floor(x) && rows.get(first) === Math.floor(y));
}
