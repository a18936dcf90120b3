// The course: one lesson on a page. It tells its run in a few scenes, asks a question, and offers something to change.
//
// Each of a lesson's `steps` has a sentence, and ends with the step `to` of the run. `change` is a command, or something
// that happens to a message, at the decisive step (`later` means after it): the one that the run marks, or the first
// whose text has `at`. `other` is another run to compare with. `facts` are what the texts claim; see `course-tests.js`.
// `picture` chooses what the stage shows; see `Stage`.

import { html, useEffect, useLayoutEffect, useRef, useState } from "preact";
import { Clients, ClientsLegend, operationsOf } from "quorate/course/clients";
import { scenesFrom, scenesOf } from "quorate/course/scenes";
import { Legend, Stage } from "quorate/course/stage";
import { useKeys } from "quorate/keyboard";
import { Button, Failure, Loading, useTitle } from "quorate/parts";
import { address, go } from "quorate/route";
import { formatChange } from "quorate/run/changes";
import { fetchRecording } from "quorate/run/recording";
import { decisivePlace } from "quorate/run/rows";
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
  useLayoutEffect(() => {
    document.getElementById("main").scrollTop = 0;
  }, [number]);
  const turn = (to) => to >= 1 && to <= lessons.length && go("course", String(to));
  useKeys([
    { key: "Shift+ArrowRight", help: "course.next", run: () => turn(number + 1) },
    { key: "Shift+ArrowLeft", help: "course.previous", run: () => turn(number - 1) },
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
    <header>
      <p class="soft">${t("course.number", { number, all })}</p>
      <h1>${pick(lesson.title)}</h1>
    </header>
    <p>${pick(lesson.text)}</p>
    ${isHistory ? html`<${HistoryLesson} lesson=${lesson} />` : html`<${RunLesson} lesson=${lesson} number=${number} />`}
    <details>
      <summary>${pick(lesson.question)}</summary>
      <p>${pick(lesson.answer)}</p>
    </details>
    <footer>
      ${number > 1 && html`<a class="button" href=${address("course", String(number - 1))}>${t("course.previous")}</a>`}
      ${number < all
        ? html`<a class="button" href=${address("course", String(number + 1))}>${t("course.next")}</a>`
        : html`<a class="button" href="#/library">${t("course.end")}</a>`}
    </footer>
  </article>`;
}

/** One scene at a time: its sentence, its `picture(scene)`, and a time axis. It starts again when the run `of` changes. */
function Scenes({ scenes, of, picture, legend, children }) {
  const [shown, setShown] = useState({ of, number: 0 });
  const number = shown.of === of ? shown.number : 0;
  const last = scenes.length - 1;
  const setNumber = (to) => setShown({ of, number: Math.max(0, Math.min(last, to)) });
  const move = (way) => setNumber(number + way);
  const narration = useRef();
  useLayoutEffect(() => {
    if (shown.of !== of) {
      setNumber(0);
      narration.current.scrollIntoView({ block: "nearest" });
    }
  }, [of]);
  useKeys([
    { key: "ArrowRight", help: "run.next", run: () => move(1) },
    { key: "ArrowLeft", help: "run.previous", run: () => move(-1) },
  ]);
  return html`<figure>
    <div class="narration" ref=${narration}>
      <p aria-live="polite">${scenes[number].text}</p>
      <${Button} icon="previous" label=${t("run.previous")} onClick=${() => move(-1)} />
      <${Button} tone=${number < last ? "primary" : "plain"} onClick=${() => (number < last ? move(1) : setNumber(0))}>${number < last ? t("run.next") : t("course.again")}<//>
    </div>
    ${picture(scenes[number])}
    <div class="axis">
      <ol>${scenes.map(({ text }, index) => html`<li key=${index}><button type="button" class=${index < number ? "past" : ""} title=${text} aria-current=${index === number ? "step" : undefined} onClick=${() => setNumber(index)}>${index + 1}</button></li>`)}</ol>
      <span>${t("course.time")}</span>
    </div>
    ${legend}
    <figcaption>${children}</figcaption>
  </figure>`;
}

function RunLesson({ lesson, number }) {
  const [{ runs, error }, setState] = useState({});
  const [wantsChange, setWantsChange] = useState(false);
  useEffect(() => {
    const stop = new AbortController();
    runsOf(lesson, wantsChange, stop.signal).then(
      (loaded) => setState({ runs: loaded }),
      (failure) => stop.signal.aborted || setState({ runs, error: failure }),
    );
    return () => stop.abort();
  }, [lesson, wantsChange]);
  if (!runs) {
    return error ? html`<${Failure} error=${error} />` : html`<${Loading} />`;
  }
  const { original, changed, change } = runs;
  const isChanged = changed !== undefined;
  const recording = changed ?? original;
  const title = lesson.change && `${t("run.changed")}: ${pick(lesson.change.text)}`;
  const scenes = isChanged ? scenesFrom(changed, change.after, title, pick(lesson.change.outcome) || t("scene.end")) : scenesOf(lesson, original);
  const place = isChanged ? { if: formatChange(change), step: change.after + 2 } : { step: placeOfLesson(lesson, original) + 1 };
  return html`<${Scenes} scenes=${scenes} of=${recording} legend=${html`<${Legend} recording=${recording} picture=${lesson.picture} />`} picture=${(scene) => html`<${Stage} recording=${recording} scene=${scene} picture=${lesson.picture} />`}>
    ${lesson.change && html`<${Button} aria-pressed=${wantsChange} onClick=${() => setWantsChange(!wantsChange)}>${title}<//>`}
    ${lesson.other && html`<${Other} other=${lesson.other} number=${number} />`}
    <a class="button" href=${address("run", lesson.scenario, { ...place, lesson: number })}>${t("course.play")}</a>
    ${error && html`<p class="problem" role="alert">${error.message}</p>`}
  <//>`;
}

/** The run of a lesson as it is written, and if `withChange`, the run after its change. */
export async function runsOf(lesson, withChange, signal) {
  const original = await fetchRecording({ scenario: lesson.scenario }, signal);
  if (!withChange) {
    return { original };
  }
  const { kind, engine, text } = original.head.source;
  const change = changeAt(lesson, original.steps[placeOfLesson(lesson, original)]);
  return { original, change, changed: await fetchRecording({ kind, engine, text, if: change }, signal) };
}

/** The step that the lesson is about. */
export function placeOfLesson({ at }, recording) {
  return at ? recording.steps.findIndex(({ text }) => text.includes(at)) : (decisivePlace(recording) ?? 0);
}

/** The change of a lesson, as the player has it in its address. */
export function changeAt({ change: { do: what, later } }, { step, message }) {
  return { after: later ? step : step - 1, do: what, ...(what.includes(" ") ? {} : { message }) };
}

function Other({ other: { view, scenario, text }, number }) {
  const to = view ? address(view) : scenario.startsWith("history/") ? address("check", scenario) : address("run", scenario, { lesson: number });
  return html`<a class="button" href=${to}>${pick(text)}</a>`;
}

function HistoryLesson({ lesson }) {
  const { value, error } = useServer("/api/library");
  const history = value?.scenarios.find(({ id }) => id === lesson.scenario);
  if (!history) {
    return error ? html`<${Failure} error=${error} />` : html`<${Loading} />`;
  }
  const operations = operationsOf(history.text);
  const scenes = lesson.steps ? scenesOf(lesson) : [{ first: Infinity, last: Infinity, text: pick(history.story) }];
  return html`<${Scenes} scenes=${scenes} of=${history} legend=${html`<${ClientsLegend} />`} picture=${(scene) => html`<${Clients} operations=${operations} scene=${scene} />`}>
    <${Other} other=${lesson.other} />
    <a class="button" href=${address("check", lesson.scenario)}>${t("course.check")}</a>
  <//>`;
}
