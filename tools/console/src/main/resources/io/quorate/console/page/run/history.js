// Operations of a history on a time line: a row for each process, a bar for each operation.

import { html } from "preact";
import { t } from "quorate/words";

const ROW = 40;
const LEFT = 72;
/** Width of a letter in a bar, and the space around its text. */
const LETTER = 7.3;
const PADDING = 18;
/** The least distance between two moments. */
const MOMENT = 14;

/** `write x 4`, `read x → 0`: what was asked, and what the answer adds to it. `?` stands for an unknown answer. */
export function operationText({ f, value, result }) {
  const asked = [value].flat().filter((part) => part !== null && part !== undefined);
  const isTransaction = asked.some(Array.isArray);
  if (isTransaction) {
    return [...(result ?? value).map(valueText), ...(result === undefined ? ["?"] : [])].join(", ");
  }
  const added = result === undefined ? ["?"] : [result].flat().filter((part, index) => part !== null && part !== [value].flat()[index]);
  return [f, ...asked.map(valueText), ...(added.length > 0 ? ["→", ...added.map(valueText)] : [])].join(" ");
}

function valueText(value) {
  if (Array.isArray(value)) {
    return value.map((each) => (Array.isArray(each) ? `[${valueText(each)}]` : valueText(each))).join(" ");
  }
  return value !== null && typeof value === "object" ? JSON.stringify(value) : String(value ?? "nil");
}

/**
 * Places the operations: the order of calls and answers is kept, and each bar is as long as its text needs. True
 * distances would hide short operations beside long ones.
 *
 * @param {(operation: object, index: number) => string} text of an operation's bar
 * @returns {{processes: string[], bars: object[], width: number}}
 */
export function layOut(operations, text = operationText) {
  const processes = [...new Set(operations.map(({ process }) => process))].toSorted((one, other) => one - other);
  const moments = operations.flatMap((operation, index) => [
    { time: operation.call, index, call: true },
    ...(operation.answer === undefined ? [] : [{ time: operation.answer, index, call: false }]),
  ]);
  moments.sort((one, other) => one.time - other.time || Number(other.call) - Number(one.call));
  const starts = new Map();
  const ends = new Map();
  let x = LEFT;
  for (const { index, call } of moments) {
    x += MOMENT;
    if (call) {
      starts.set(index, x);
    } else {
      x = Math.max(x, starts.get(index) + text(operations[index], index).length * LETTER + PADDING);
      ends.set(index, x);
    }
  }
  const pending = operations.map((operation, index) => (ends.has(index) ? 0 : starts.get(index) + text(operation, index).length * LETTER + PADDING));
  const width = Math.max(x, ...pending) + MOMENT;
  const bars = operations.map((operation, index) => ({
    operation,
    row: processes.indexOf(operation.process),
    from: starts.get(index),
    to: ends.get(index) ?? width,
    pending: !ends.has(index),
  }));
  return { processes, bars, width };
}

/** @param {object} properties `numbered` shows the order of the operations; one with `misfit` fits nowhere */
export function History({ operations, numbered, onOpen }) {
  const text = (operation, index) => `${numbered ? `${index + 1}. ` : ""}${operationText(operation)}`;
  const { processes, bars, width } = layOut(operations, text);
  return html`<div class="scroll history" tabindex="0" role="region" aria-label=${t("check.time-line")}>
    <div style=${{ width, height: processes.length * ROW + 8 }}>
      ${processes.map((process, row) => html`<b key=${process} aria-hidden="true" style=${{ top: row * ROW + 14 }}>${process}</b><hr key=${`line ${process}`} aria-hidden="true" style=${{ top: row * ROW + 24, left: LEFT }} />`)}
      <ol>${bars.map(({ operation, row, from, to, pending }, index) => {
        const label = html`<span class="unseen">${t("check.process", { process: operation.process })} </span>${text(operation, index)}${operation.misfit && html`<span class="unseen">, ${t("check.misfit")}</span>`}`;
        return html`<li key=${index} class="operation ${operation.misfit ? "misfit" : ""} ${pending ? "pending" : ""}" style=${{ left: from, top: row * ROW + 10, width: to - from }}>
          ${onOpen ? html`<button type="button" onClick=${() => onOpen(operation)}>${label}</button>` : label}
        </li>`;
      })}</ol>
    </div>
  </div>`;
}
