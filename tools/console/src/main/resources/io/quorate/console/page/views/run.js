// The player: one run step by step, and beside it what would have happened if.

import { html, useEffect, useState } from "preact";
import { Button, Failure, Loading, download } from "quorate/parts";
import { formatChange, parseChange } from "quorate/run/changes";
import { Player } from "quorate/run/player";
import { fetchRecording, parseRecording } from "quorate/run/recording";
import { go, parseRoute, rename } from "quorate/route";
import { send } from "quorate/server";
import { t } from "quorate/words";

/**
 * The address has the scenario as its path, or a run as `kind`, `engine` and `text`; each `if` is a change of the run
 * before it; `step` is where the user stands; `lesson` is the lesson that the user comes from.
 */
export function View({ path, query, exported }) {
  const changes = query.getAll("if");
  const source = sourceOf(path, query);
  const wanted = runAt({ path, query });
  const [state, setState] = useState({});
  const [again, retry] = useState(0);
  const [trial, setTrial] = useState({});

  useEffect(() => {
    const stop = new AbortController();
    load(exported, source, changes, query.get("from"), stop.signal).then(
      (runs) => setState({ runs, changes, wanted }),
      (error) => stop.signal.aborted || setState({ error }),
    );
    return () => stop.abort();
  }, [wanted, again]);

  const addressWith = (values) => ({ ...source.scenario ? {} : source, if: changes, from: query.get("from"), lesson: query.get("lesson"), ...values });
  /** The address follows late. By then, the reader may have gone to another run. */
  const follow = (step) => runAt(parseRoute(location.hash)) === wanted && rename("run", path, addressWith({ step }));
  /** The address changes only if the run accepts the change. */
  const change = async (next) => {
    setTrial({ busy: true });
    try {
      await changedRun(state.runs.at(-1), next);
      setTrial({});
      go("run", path, addressWith({ if: [...changes, formatChange(next)], step: next.after + 2 }));
    } catch (error) {
      setTrial({ error });
    }
  };
  if (state.error) {
    return html`<${Failure} error=${state.error} retry=${() => retry(again + 1)} />`;
  }
  if (!state.runs) {
    return html`<${Loading} />`;
  }
  return html`<${Player}
    key=${JSON.stringify(source)}
    runs=${state.runs}
    changes=${state.changes}
    trial=${trial}
    busy=${trial.busy || state.wanted !== wanted}
    query=${query}
    canChange=${!exported}
    onStep=${follow}
    onChange=${change}
    onUndo=${() => go("run", path, addressWith({ if: changes.slice(0, -1), step: parseChange(changes.at(-1)).after + 1 }))}
    onPart=${exported ? undefined : (from) => go("run", path, addressWith({ from, step: from + 1 }))}
    actions=${!exported && html`<${Files} recording=${state.runs.at(-1)} name=${path || "run"} />`}
  />`;
}

/** Saves the run as a scenario that the build executes, or with this page in one file. */
function Files({ recording, name }) {
  const { scenario, kind, engine, text } = recording.head.source;
  const file = name.split("/").at(-1);
  const request = scenario ? { scenario } : { kind, engine, text };
  const share = async () => download(`${file}.html`, "text/html", await (await send("/api/export", { body: request })).text());
  return html`<div>
    ${kind !== "world" && html`<${Button} tone="quiet" icon="save" label=${t("run.save-about")} onClick=${() => download(`${file}.txt`, "text/plain", text)}>${t("run.save")}<//>`}
    <${Button} tone="quiet" icon="share" label=${t("run.share-about")} onClick=${share}>${t("run.share")}<//>
  </div>`;
}

/** What an address says about the run, without the step. */
function runAt({ path, query }) {
  return JSON.stringify([sourceOf(path, query), query.getAll("if"), query.get("from")]);
}

function sourceOf(path, query) {
  if (path) {
    return { scenario: path };
  }
  const given = ["kind", "engine", "text"].filter((name) => query.has(name)).map((name) => [name, query.get(name)]);
  return Object.fromEntries(given);
}

/** The run as written, then the run after each change. */
async function load(exported, source, changes, from, signal) {
  if (exported) {
    return [parseRecording(exported.text)];
  }
  const runs = [await fetchRecording(from ? { ...source, from: Number(from) } : source, signal)];
  for (const change of changes.map(parseChange)) {
    runs.push(await changedRun(runs.at(-1), change, signal));
  }
  return runs;
}

function changedRun({ head: { source: { kind, engine, text } } }, change, signal) {
  return fetchRecording({ kind, engine, text, if: change }, signal);
}
