// The checker: a history file in, a verdict with its explanation out.

import { html, useEffect, useRef, useState } from "preact";
import { Badge, Button, Empty, Failure, Loading, download, useTitle } from "quorate/parts";
import { go } from "quorate/route";
import { History } from "quorate/run/history";
import { send, useServer } from "quorate/server";
import { count, pick, t } from "quorate/words";

/** Asks for the strongest level that holds, and the weakest one that does not. */
const STRONGEST = "strongest";
const LEVELS = [
  "linearizable", "sequential", "causal-convergent", "causal-memory", "causal-weak", "pram", "writes-follow-reads",
  "monotonic-writes", "monotonic-reads", "read-your-writes", "eventual", "strict-serializable", "strong-snapshot-isolation",
  "strong-session-serializable", "strong-session-snapshot-isolation", "serializable", "snapshot-isolation", "read-atomic",
  "monotonic-atomic-view", "read-committed", "read-uncommitted",
];
const TONES = { holds: "good", violated: "bad", undecided: "warn" };
/** How a trace file of `quorate simulate` begins. It has no history, but a run that can be played. */
const TRACE = '{"format":"quorate-trace-1"';
/** More operations than this make no readable picture. */
const DRAWN = 200;

export function View({ path, exported }) {
  return exported
    ? html`<div class="page check"><${Result} result=${JSON.parse(exported.text)} exported=${true} /></div>`
    : html`<${Checker} key=${path} example=${path} />`;
}

function Checker({ example }) {
  useTitle(t("check.title"));
  const { value: library } = useServer("/api/library");
  const [model, setModel] = useState(STRONGEST);
  const [initial, setInitial] = useState("");
  const [file, setFile] = useState();
  const [over, setOver] = useState(false);
  const input = useRef();
  const examples = (library?.scenarios ?? []).filter(({ kind }) => kind === "history");
  const { result, error, busy } = useCheck(file, model, initial);

  useEffect(() => {
    const chosen = examples.find(({ id }) => id === example);
    if (chosen) {
      setFile({ name: pick(chosen.title), story: chosen.story, body: new Blob([chosen.text]) });
    }
  }, [library]);

  const take = async ([chosen]) => {
    const start = await chosen?.slice(0, TRACE.length).text();
    if (start === TRACE) {
      const [text] = (await chosen.text()).split("\n", 1);
      go("run", "", { kind: "world", text });
    } else if (chosen) {
      setFile({ name: chosen.name, body: chosen });
    }
  };
  const drag = (inside) => (event) => {
    event.preventDefault();
    setOver(inside);
  };
  const drop = (event) => {
    drag(false)(event);
    take(event.dataTransfer.files);
  };
  return html`<div class="page check ${over ? "over" : ""}" onDrop=${drop} onDragOver=${drag(true)} onDragLeave=${drag(false)}>
    <header>
      <div>
        <h1>${file ? file.name : t("check.title")}</h1>
        <p class="soft">${file ? pick(file.story) : t("check.about")}</p>
      </div>
      <div class="choice">
        <select aria-label=${t("check.level")} value=${model} onChange=${(event) => setModel(event.target.value)}>
          <option value=${STRONGEST}>${t("check.strongest")}</option>
          ${LEVELS.map((each) => html`<option key=${each} value=${each}>${t(`level.${each}`)}</option>`)}
        </select>
        <input class="code" size="12" aria-label=${t("check.initial")} placeholder=${t("check.initial")} title=${t("check.initial-about")} value=${initial} onChange=${(event) => setInitial(event.target.value)} />
        <${Button} tone="primary" onClick=${() => input.current.click()}>${t("check.choose")}<//>
        <input ref=${input} type="file" hidden onChange=${(event) => take(event.target.files)} />
      </div>
    </header>
    ${busy && html`<${Loading} />`}
    ${error && html`<${Failure} error=${error} />`}
    ${result && html`<${Result} key=${model + initial} result=${result} />`}
    ${!file && html`<div class="drop"><${Empty} title=${t("check.drop")}>
      <p>${t("check.formats")}</p>
      ${examples.length > 0 && html`<p>${t("check.examples")}</p>
        <ul>${examples.map((each) => html`<li key=${each.id}><a href="#/check/${each.id}">${pick(each.title)}</a></li>`)}</ul>`}
    <//></div>`}
  </div>`;
}

/** Checks the file, and again with each other model or initial value. */
function useCheck(file, model, initial) {
  const [state, setState] = useState({});
  useEffect(() => {
    if (!file) {
      return undefined;
    }
    const stop = new AbortController();
    setState({ busy: true });
    send(`/api/check?${new URLSearchParams({ model, initial })}`, { body: file.body, signal: stop.signal })
      .then((response) => response.json())
      .then(
        (result) => setState({ result }),
        (error) => stop.signal.aborted || setState({ error }),
      );
    return () => stop.abort();
  }, [file, model, initial]);
  return state;
}

function Result({ result, exported }) {
  const { levels, operations, initial, readSeconds = 0, checkSeconds = 0 } = result;
  const weakestViolated = levels?.findLast(({ verdict }) => verdict === "violated") ?? levels?.[0];
  const [level, setLevel] = useState(weakestViolated?.level);
  const shown = levels?.find((each) => each.level === level) ?? result;
  const share = async () => download("verdict.html", "text/html", await (await send("/api/export?kind=verdict", { body: result })).text());
  return html`<section class="result">
    <p class="soft">${t("check.size", { operations: count(operations), seconds: count(readSeconds + checkSeconds) })}${initial !== undefined && t("check.assumed", { value: initial === null ? "nil" : JSON.stringify(initial) })}
      ${!exported && html`<${Button} tone="quiet" icon="share" label=${t("run.share-about")} onClick=${share}>${t("run.share")}<//>`}</p>
    ${levels && html`<ul class="levels">${levels.map((each) => html`<li key=${each.level}>
      <button type="button" aria-pressed=${each.level === level} onClick=${() => setLevel(each.level)}>
        <${Badge} tone=${TONES[each.verdict]}>${t(`check.${each.verdict}`)}<//> ${t(`level.${each.level}`)}
      </button>
    </li>`)}</ul>`}
    <div class="reason"><${Reason} verdict=${shown} model=${level ?? result.model} /></div>
  </section>`;
}

function Reason({ verdict: { verdict, counterExample, order, ordered, answered }, model }) {
  return html`
    <h2><${Badge} tone=${TONES[verdict]}>${t(`check.${verdict}`)}<//> ${model}</h2>
    ${counterExample && html`
      <${History} operations=${counterExample.operations.slice(-DRAWN)} />
      <ol class="why" lang="en">${counterExample.why.split("\n").filter(Boolean).map((line, index) => html`<li key=${index}>${line}</li>`)}</ol>
    `}
    ${order && html`<p>${t("check.order")}</p><${History} operations=${order.slice(0, DRAWN)} numbered=${true} />`}
    ${verdict === "undecided" && html`<p>${t("check.limit", { ordered: count(ordered), answered: count(answered) })}</p>`}
  `;
}
