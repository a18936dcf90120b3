// One run to step through, or two side by side: as it was, and after a change.

import { html, useEffect, useLayoutEffect, useMemo, useState } from "preact";
import { useKeys } from "quorate/keyboard";
import { Button, Icon, say, useTitle } from "quorate/parts";
import { address } from "quorate/route";
import { changeText, parseChange } from "quorate/run/changes";
import { Diagram } from "quorate/run/diagram";
import { Facts } from "quorate/run/facts";
import { Find } from "quorate/run/find";
import { Orders } from "quorate/run/orders";
import { Overview } from "quorate/run/overview";
import { endsAlike, firstDifference, placeOf } from "quorate/run/recording";
import { decisivePlace, lastOfLine, openAt, rowAt, rowsOf } from "quorate/run/rows";
import { runName, sentence } from "quorate/run/sentences";
import { Strip } from "quorate/run/strip";
import { Verdict } from "quorate/run/verdict";
import { WhatIf } from "quorate/run/whatif";
import { count, t } from "quorate/words";

/** Milliseconds a step is shown while the run plays by itself. */
const PACE = 900;
/** The address follows after a pause, because browsers refuse to change it too often. */
const ADDRESS_DELAY = 250;

/**
 * @param {object} properties `runs` are the run as written and the run after each of `changes`; `trial` is the state of
 *   the next change, `{busy, error}`; `busy` says that another run is on its way; `query` is that of the address, whose
 *   `step` is the number of the step to show, from 1, or 0 for the start, and whose `lesson` is the one to link back to;
 *   `actions` are more buttons
 */
export function Player({ runs, changes, trial, busy, query, canChange, onStep, onChange, onUndo, onPart, actions }) {
  const original = runs[0];
  const recording = runs.at(-1);
  const compared = runs.length > 1;
  const changed = useMemo(() => (compared ? firstDifference(original, recording) : undefined), [original, recording]);
  const [open, setOpen] = useState(() => new Set());
  const [place, setPlace] = useState(-1);
  const rows = useMemo(() => rowsOf(recording, open), [recording, open]);
  const row = rowAt(rows, place);
  const last = recording.steps.length - 1;
  const decisive = useMemo(() => decisivePlace(recording), [recording]);

  const showPlace = (target) => setPlace(target < 0 ? -1 : rows[rowAt(rows, target)].last);
  /** Goes to a single step, and into its bundle if it is in one. */
  const reveal = (target) => {
    setOpen(openAt(rows, open, target));
    setPlace(target);
  };
  const showRow = (target) => {
    const way = target < row ? -1 : 1;
    let next = target;
    while (rows[next]?.type === "chapter") {
      next += way;
    }
    if (next < rows.length) {
      setPlace(next < 0 ? -1 : rows[next].last);
    }
  };
  const showChapter = (way) => {
    const from = rows[row]?.first ?? -1;
    const starts = recording.chapters.map((chapter) => chapter.place);
    showPlace((way > 0 ? starts.find((each) => each > from) : starts.findLast((each) => each < from)) ?? (way > 0 ? last : -1));
  };
  /** Goes to the step with this number, which may be in a part that has to be loaded. */
  const showStep = (number) => {
    const target = placeOf(recording, number);
    if (recording.steps[target]?.step === number) {
      reveal(target);
    } else {
      onPart?.(number);
    }
  };
  const toggle = (number) => {
    const first = rows[number]?.type === "bundle" ? rows[number].first : rows[number]?.within;
    if (first !== undefined) {
      const next = new Set(open);
      if (next.delete(first)) {
        setPlace(lastOfLine(recording.steps, first));
      } else {
        next.add(first);
        setPlace(first);
      }
      setOpen(next);
    }
  };
  const [playing, setPlaying] = usePlaying(place < last, place, () => showRow(row + 1));
  useKeys([
    { key: "ArrowRight", help: "run.next", run: () => showRow(row + 1) },
    { key: "ArrowLeft", help: "run.previous", run: () => showRow(row - 1) },
    { key: "ArrowDown", run: () => showRow(row + 1) },
    { key: "ArrowUp", run: () => showRow(row - 1) },
    { key: "Shift+ArrowRight", help: "run.next-chapter", run: () => showChapter(1) },
    { key: "Shift+ArrowLeft", help: "run.previous-chapter", run: () => showChapter(-1) },
    { key: "Enter", help: "run.open", run: () => toggle(row) },
    { key: "Home", help: "run.first", run: () => setPlace(-1) },
    { key: "End", help: "run.last", run: () => setPlace(last) },
    { key: " ", help: "run.play", run: () => setPlaying(!playing) },
    ...(decisive === undefined ? [] : [{ key: "d", help: "run.decisive", run: () => reveal(decisive) }]),
  ]);

  useLayoutEffect(() => {
    if (!busy) {
      reveal(placeOf(recording, Number(query.get("step") ?? 0) - 1));
    }
  }, [recording, query]);
  const current = recording.steps[place];
  useEffect(() => {
    if (document.activeElement?.role !== "listbox") {
      say(current ? sentence(current) : t("run.start"));
    }
    const timer = setTimeout(() => onStep(current ? current.step + 1 : 0), ADDRESS_DELAY);
    return () => clearTimeout(timer);
  }, [place, recording]);

  const name = runName(original.head);
  useTitle(name);
  const lesson = Number.parseInt(query.get("lesson"), 10);
  const before = row > 0 ? rows[row].first - 1 : -1;
  return html`<div class="player" aria-busy=${Boolean(busy)}>
    <header>
      ${lesson > 0 && html`<a class="button back" href=${address("course", String(lesson))}><${Icon} name="previous" />${t("course.back", { number: lesson })}</a>`}
      <h1>${name}</h1>
      ${actions}
      <${Find} recording=${recording} place=${place} onFound=${reveal} />
      <div class="steps">
        <${Button} tone="quiet" icon="first" label=${t("run.first")} onClick=${() => setPlace(-1)} />
        <${Button} tone="quiet" icon="previous" label=${t("run.previous")} onClick=${() => showRow(row - 1)} />
        <output><b>${count(current ? current.step + 1 : 0)}</b> / ${count(recording.head.steps)}</output>
        <${Button} tone="quiet" icon="next" label=${t("run.next")} onClick=${() => showRow(row + 1)} />
        <${Button} tone="quiet" icon="last" label=${t("run.last")} onClick=${() => setPlace(last)} />
        <${Button} icon=${playing ? "pause" : "play"} onClick=${() => setPlaying(!playing)}>${playing ? t("run.pause") : t("run.start-playing")}<//>
      </div>
      ${recording.head.overview && onPart && html`<${Overview} recording=${recording} onPart=${onPart} />`}
      ${!compared && html`<${Orders} scenario=${original.head.source.scenario} />`}
      <${Strip} recording=${recording} place=${place} onPlace=${showPlace} />
    </header>
    <div class=${compared ? "stage compared" : "stage"}>
      ${compared && html`<${Original} recording=${original} place=${place} changed=${changed} open=${open} />`}
      <section class="run">
        ${compared && html`<${RunName} name=${changeText(runs.at(-2), parseChange(changes.at(-1)))} verdict=${recording.verdict} end=${endsAlike(original, recording) ? t("run.same-end") : t("run.other-end")}>
          <${Button} tone="quiet" icon="undo" label=${t("run.undo")} onClick=${onUndo} />
        <//>`}
        <${Diagram} id="run" label=${t("run.steps")} ...${{ recording, rows, row, changed, decisive }} onRow=${showRow} onOpen=${toggle} />
      </section>
      <aside>
        <${Facts} recording=${recording} original=${compared ? original : undefined} ...${{ place, before, decisive }} onStep=${showStep} />
        ${canChange ? html`<${WhatIf} ...${{ recording, place, trial, onChange }} />` : html`<p class="what-if soft">${t("if.offline")}</p>`}
      </aside>
    </div>
  </div>`;
}

/** Whether the run plays by itself. It stops where `more` is false. */
function usePlaying(more, place, next) {
  const [playing, setPlaying] = useState(false);
  useEffect(() => {
    if (!playing || !more) {
      setPlaying(false);
      return undefined;
    }
    const timer = setTimeout(next, PACE);
    return () => clearTimeout(timer);
  }, [playing, place]);
  return [playing, setPlaying];
}

/** The run without the changes, at the same place. Where the other one differs, its steps stand alone, too. */
function Original({ recording, place, changed, open }) {
  const rows = useMemo(() => rowsOf(recording, openAt(rowsOf(recording, open), open, changed - 1)), [recording, open, changed]);
  const row = rowAt(rows, Math.min(place, recording.steps.length - 1));
  return html`<section class="run">
    <${RunName} name=${t("run.as-written")} verdict=${recording.verdict} />
    <${Diagram} id="original" label=${t("run.as-written")} ...${{ recording, rows, row, changed }} onRow=${() => {}} onOpen=${() => {}} />
  </section>`;
}

function RunName({ name, verdict, end, children }) {
  return html`<header><b title=${name}>${name}</b>${children}<${Verdict} verdict=${verdict} end=${end} /></header>`;
}
