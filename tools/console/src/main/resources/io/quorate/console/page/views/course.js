// The course: one lesson on a page, with the picture of its run, a question, and something to change.
//
// The run of a lesson stands at its decisive step: the one that the run marks, or the first whose text has `at`. `change`
// is a command, or something that happens to the message of that step (`later` means after it); `other` is another run
// to compare with.

import { html, useEffect, useMemo, useState } from "preact";
import { useKeys } from "quorate/keyboard";
import { Failure, Loading, useTitle } from "quorate/parts";
import { address, go } from "quorate/route";
import { formatChange } from "quorate/run/changes";
import { Diagram } from "quorate/run/diagram";
import { chapterAt, fetchRecording } from "quorate/run/recording";
import { decisivePlace, openAt, rowAt, rowsOf } from "quorate/run/rows";
import { sentence } from "quorate/run/sentences";
import { HistorySketch } from "quorate/run/sketch";
import { useServer } from "quorate/server";
import { pick, t } from "quorate/words";

export function View({ path }) {
  const { value, error, reload } = useServer("/api/course");
  if (!value) {
    return error ? html`<${Failure} error=${error} retry=${reload} />` : html`<${Loading} />`;
  }
  return html`<${Course} path=${path} lessons=${value.lessons} />`;
}

function Course({ path, lessons }) {
  const number = Math.min(lessons.length, Math.max(1, Number.parseInt(path, 10) || 1));
  const lesson = lessons[number - 1];
  useTitle(pick(lesson.title));
  const turn = (to) => to >= 1 && to <= lessons.length && go("course", String(to));
  useKeys([
    { key: "ArrowRight", help: "course.next", run: () => turn(number + 1) },
    { key: "ArrowLeft", help: "course.previous", run: () => turn(number - 1) },
  ]);
  return html`<div class="page course">
    <nav aria-label=${t("course.title")}>
      <ol>${lessons.map((each, index) => html`<li key=${each.scenario}><a href=${address("course", String(index + 1))} aria-current=${index === number - 1 ? "step" : undefined}>${pick(each.title)}</a></li>`)}</ol>
    </nav>
    <${Lesson} key=${number} lesson=${lesson} number=${number} all=${lessons.length} />
  </div>`;
}

function Lesson({ lesson, number, all }) {
  const isHistory = lesson.scenario.startsWith("history/");
  return html`<article>
    <p class="soft">${t("course.number", { number, all })}</p>
    <h1>${pick(lesson.title)}</h1>
    <p>${pick(lesson.text)}</p>
    ${isHistory ? html`<${HistoryPicture} lesson=${lesson} />` : html`<${RunPicture} lesson=${lesson} />`}
    <details>
      <summary>${pick(lesson.question)}</summary>
      <p>${pick(lesson.answer)}</p>
    </details>
    <footer>
      ${number > 1 && html`<a class="button" href=${address("course", String(number - 1))}>${t("course.previous")}</a>`}
      ${number < all
        ? html`<a class="button" href=${address("course", String(number + 1))}>${t("course.next")}</a>`
        : html`<a class="button" href="#/">${t("course.end")}</a>`}
    </footer>
  </article>`;
}

function RunPicture({ lesson }) {
  const { scenario } = lesson;
  const [state, setState] = useState({});
  useEffect(() => {
    const stop = new AbortController();
    fetchRecording({ scenario }, stop.signal).then(
      (recording) => setState({ recording }),
      (error) => stop.signal.aborted || setState({ error }),
    );
    return () => stop.abort();
  }, [scenario]);
  if (state.error) {
    return html`<${Failure} error=${state.error} />`;
  }
  return state.recording ? html`<${Picture} lesson=${lesson} recording=${state.recording} />` : html`<${Loading} />`;
}

function Picture({ lesson, recording }) {
  const decisive = placeOfLesson(lesson, recording);
  const [place, setPlace] = useState(decisive);
  const rows = useMemo(() => rowsOf(recording, openAt(rowsOf(recording, new Set()), new Set(), decisive)), [recording]);
  const step = recording.steps[place];
  const chapter = chapterAt(recording, place);
  const show = (row) => setPlace(rows[row].last);
  return html`<figure>
    <${Diagram} id="lesson" label=${t("run.steps")} ...${{ recording, rows, decisive }} row=${rowAt(rows, place)} onRow=${show} onOpen=${show} />
    <figcaption>
      ${chapter && html`<p>${pick(chapter.story)}</p>`}
      <p class="code">${step && sentence(step)}</p>
      <a class="button" href=${address("run", lesson.scenario, { step: decisive + 1 })}>${t("course.play")}</a>
      <${Change} lesson=${lesson} step=${recording.steps[decisive]} />
    </figcaption>
  </figure>`;
}

/** The step that the lesson is about. */
export function placeOfLesson({ at }, recording) {
  return at ? recording.steps.findIndex(({ text }) => text.includes(at)) : (decisivePlace(recording) ?? 0);
}

/** The change of a lesson, as the player has it in its address. */
export function changeAt({ change: { do: what, later } }, { step, message }) {
  return { after: later ? step : step - 1, do: what, ...(what.includes(" ") ? {} : { message }) };
}

function Change({ lesson, step }) {
  const { change, other, scenario } = lesson;
  const to = change
    ? address("run", scenario, { if: formatChange(changeAt(lesson, step)), step: step.step + 1 })
    : other.view ? address(other.view) : address(other.scenario.startsWith("history/") ? "check" : "run", other.scenario);
  return html`<a class="button" href=${to}>${change && `${t("run.changed")}: `}${pick((change ?? other).text)}</a>`;
}

function HistoryPicture({ lesson }) {
  const { value, error } = useServer("/api/library");
  const history = value?.scenarios.find(({ id }) => id === lesson.scenario);
  if (!history) {
    return error ? html`<${Failure} error=${error} />` : html`<${Loading} />`;
  }
  return html`<figure>
    <${HistorySketch} text=${history.text} />
    <figcaption>
      <a class="button" href=${address("check", lesson.scenario)}>${t("course.check")}</a>
      <${Change} lesson=${lesson} />
    </figcaption>
  </figure>`;
}
