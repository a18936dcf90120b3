// The difference between two texts, line by line.

/** More pairs of lines than this are not compared: all of them count as changed. */
const PAIRS_MAX = 4_000_000;

/** @returns {Array<{sign: " " | "-" | "+", line: string}>} the lines of both texts in order */
export function diff(before, after) {
  const old = before.split("\n");
  const now = after.split("\n");
  let head = 0;
  while (head < old.length && head < now.length && old[head] === now[head]) {
    head++;
  }
  let tail = 0;
  while (tail < old.length - head && tail < now.length - head && old.at(-1 - tail) === now.at(-1 - tail)) {
    tail++;
  }
  const same = (line) => ({ sign: " ", line });
  return [
    ...old.slice(0, head).map(same),
    ...middle(old.slice(head, old.length - tail), now.slice(head, now.length - tail)),
    ...old.slice(old.length - tail).map(same),
  ];
}

/** The longest common subsequence stays, all else goes or comes. */
function middle(old, now) {
  const width = now.length + 1;
  const lengths = old.length * now.length > PAIRS_MAX ? undefined : new Uint32Array((old.length + 1) * width);
  for (let i = old.length - 1; lengths && i >= 0; i--) {
    for (let j = now.length - 1; j >= 0; j--) {
      lengths[i * width + j] =
        old[i] === now[j] ? lengths[(i + 1) * width + j + 1] + 1 : Math.max(lengths[(i + 1) * width + j], lengths[i * width + j + 1]);
    }
  }
  const lines = [];
  let i = 0;
  let j = 0;
  while (i < old.length || j < now.length) {
    if (lengths && i < old.length && j < now.length && old[i] === now[j]) {
      lines.push({ sign: " ", line: old[i++] });
      j++;
    } else if (i < old.length && (!lengths || j === now.length || lengths[(i + 1) * width + j] >= lengths[i * width + j + 1])) {
      lines.push({ sign: "-", line: old[i++] });
    } else {
      lines.push({ sign: "+", line: now[j++] });
    }
  }
  return lines;
}
