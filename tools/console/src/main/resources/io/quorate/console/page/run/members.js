// Who belongs to the group, as the newest leader sees it.

import { laneLook, termOf } from "quorate/run/lanes";

/**
 * Reads `{1,2,3}`, `{1,2,3}+{4}` with a learner, or `{1,2,3}->{1,4,5}` with an old and a new set.
 *
 * @returns {Map<string, string>} `member`, `learner`, `old`, `new` or `both`, by node
 */
export function parseMembers(text) {
  const roles = new Map();
  const [before, after] = text.split("->");
  const sets = (part) => part.split("+").map((set) => set.replace(/[{}\s]/g, "").split(",").filter(Boolean));
  const [voters, learners = []] = sets(before);
  voters.forEach((node) => roles.set(node, after === undefined ? "member" : "old"));
  learners.forEach((node) => roles.set(node, "learner"));
  if (after !== undefined) {
    const [joining, more = []] = sets(after);
    joining.forEach((node) => roles.set(node, roles.get(node) === "old" ? "both" : "new"));
    more.filter((node) => !roles.has(node)).forEach((node) => roles.set(node, "learner"));
  }
  return roles;
}

/** The members that the leader of the newest term names, else the first running process. */
export function membersOf(states) {
  const running = states.filter((state) => state.values?.members);
  const newest = running
    .filter((state) => laneLook(state) === "leader")
    .toSorted((one, other) => Number.parseFloat(termOf(other)) - Number.parseFloat(termOf(one)))[0];
  return parseMembers((newest ?? running[0])?.values.members ?? "");
}
