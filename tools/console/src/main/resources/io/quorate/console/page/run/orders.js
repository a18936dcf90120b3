// Three proposers of Paxos: whether each of three messages comes before or after another one. Each of the eight
// combinations is a scenario of its own.

import { html } from "preact";
import { address } from "quorate/route";
import { t } from "quorate/words";

const SCENARIO = /^(paxos\/three-proposers-)([1-4])([ab])$/;

/** The first message comes to its acceptor before the second one, or after it. */
const ORDERS = [
  { accept: "3.1", acceptor: 3, prepare: "4.5" },
  { accept: "3.1", acceptor: 2, prepare: "5.1" },
  { accept: "4.5", acceptor: 3, prepare: "5.1" },
];

/** @returns {boolean[] | undefined} which of the messages come late; undefined for other scenarios */
export function lateMessages(scenario) {
  const [, , order, variant] = SCENARIO.exec(scenario) ?? [];
  return order && [variant === "b", order === "2" || order === "4", order === "3" || order === "4"];
}

export function scenarioWith([first, second, third]) {
  return `paxos/three-proposers-${1 + Number(second) + 2 * Number(third)}${first ? "b" : "a"}`;
}

export function Orders({ scenario }) {
  const late = lateMessages(scenario);
  return (
    late &&
    html`<ul class="orders">
      ${ORDERS.map(
        (values, index) => html`<li key=${index}>
          ${t("orders.accept", values)}
          <span>${[false, true].map((after) => html`<a key=${after} href=${address("run", scenarioWith(late.with(index, after)))} aria-current=${late[index] === after}>${after ? t("orders.after") : t("orders.before")}</a>`)}</span>
          ${t("orders.prepare", values)}
        </li>`,
      )}
    </ul>`
  );
}
