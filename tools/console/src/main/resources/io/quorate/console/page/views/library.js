// The library: all scenarios by mechanism, those of figures with a picture of their run.

import { html, useMemo, useRef, useState } from "preact";
import { useKeys } from "quorate/keyboard";
import { Button, Empty, Failure, Icon, Loading, useTitle } from "quorate/parts";
import { address } from "quorate/route";
import { HistorySketch, Sketch } from "quorate/run/sketch";
import { useServer } from "quorate/server";
import { pick, t } from "quorate/words";

/** The scenarios that have all words of `text` in their names or stories. */
export function matching(scenarios, text) {
  const wanted = text.toLowerCase().split(/\s+/).filter(Boolean);
  return scenarios.filter(({ id, mechanism, title, story }) => {
    const all = [id, mechanism, title.en, title.zh, story.en, story.zh].join(" ").toLowerCase();
    return wanted.every((word) => all.includes(word));
  });
}

export function View() {
  useTitle(t("nav.library"));
  const { value, error, reload } = useServer("/api/library");
  const [text, setText] = useState("");
  const field = useRef();
  useKeys([{ key: "/", help: "library.find", run: () => field.current?.focus() }]);
  const shown = useMemo(() => matching(value?.scenarios ?? [], text), [value, text]);
  if (error) {
    return html`<${Failure} error=${error} retry=${reload} />`;
  }
  if (!value) {
    return html`<${Loading} />`;
  }
  const sections = value.sections
    .map((section) => ({ ...section, scenarios: shown.filter((each) => each.section === section.id) }))
    .filter((section) => section.scenarios.length > 0);
  return html`<div class="page library">
    <header>
      <div>
        <h1>${t("library.title")}</h1>
        <p class="soft">${t("library.about")}</p>
      </div>
      <label class="search">
        <${Icon} name="search" />
        <input ref=${field} type="search" aria-label=${t("library.find")} placeholder=${t("library.find")} value=${text}
          onInput=${(event) => setText(event.target.value)} onKeyDown=${(event) => event.key === "Escape" && setText("")} />
        <kbd aria-hidden="true">/</kbd>
      </label>
    </header>
    ${!text && html`<a class="card" href=${address("course")}><span>
      <b>${t("course.title")}</b>
      <span class="about">${t("course.about")}</span>
    </span></a>`}
    ${sections.length === 0 && html`<${Empty} title=${t("library.none", { text })}><${Button} onClick=${() => setText("")}>${t("library.all")}<//><//>`}
    ${sections.map((section) => html`<${Section} key=${section.id} section=${section} />`)}
  </div>`;
}

function Section({ section }) {
  const figures = section.scenarios.filter((each) => each.figure);
  const others = section.scenarios.filter((each) => !each.figure);
  return html`<section aria-labelledby=${section.id}>
    <h2 id=${section.id}>${pick(section.title)}</h2>
    <div>
      ${figures.length > 0 && html`<ul class="figures">${figures.map((each) => html`<${Figure} key=${each.id} scenario=${each} />`)}</ul>`}
      ${others.length > 0 && html`<ul class="others">${others.map((each) => html`<${Other} key=${each.id} scenario=${each} />`)}</ul>`}
    </div>
  </section>`;
}

function Figure({ scenario }) {
  const { id, kind, title, story } = scenario;
  return html`<li>
    <a class="card" href=${link(scenario)}>
      ${kind === "history" ? html`<${HistorySketch} text=${scenario.text} />` : html`<${Sketch} scenario=${id} />`}
      <span>
        <b>${pick(title)}</b>
        <span class="about">${pick(story)}</span>
      </span>
    </a>
  </li>`;
}

function Other({ scenario }) {
  return html`<li><a href=${link(scenario)} title=${pick(scenario.story)}>${pick(scenario.title)}</a></li>`;
}

/** Histories open in the checker, all others in the player. */
function link({ id, kind }) {
  return kind === "history" ? address("check", id) : address("run", id);
}
