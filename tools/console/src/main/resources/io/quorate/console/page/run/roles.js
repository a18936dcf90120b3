// The roles of an engine and the way between them, with the processes that are in each.

import { html } from "preact";
import { termClass, termOf } from "quorate/run/lanes";
import { stateAt } from "quorate/run/recording";
import { t } from "quorate/words";

const ROLES = {
  raft: ["follower", "pre-candidate", "candidate", "leader"],
  "multi-paxos": ["follower", "pre-voting", "preparing", "leader"],
  zab: ["follower", "discovery", "synchronisation", "leader"],
};

export function Roles({ recording, place }) {
  const roles = ROLES[recording.head.source.engine];
  const running = recording.lanes.map((lane) => ({ lane, state: stateAt(recording, lane, place) })).filter(({ state }) => !state.down);
  return (
    roles &&
    html`<ol class="roles" aria-label=${t("run.roles")}>
      ${roles.map((role) => {
        const nodes = running.filter(({ state }) => state.values?.role === role);
        return html`<li key=${role} class=${nodes.length > 0 ? "lit" : ""}>
          ${t(`role.${role}`)}
          <span>${nodes.map(({ lane, state }) => html`<b key=${lane} class=${termClass(termOf(state))}>${lane}</b>`)}</span>
        </li>`;
      })}
    </ol>`
  );
}
