// The library: all scenarios by mechanism, those of figures with a picture of their run.

import { html, useRef, useState } from "preact";
import { useKeys } from "quorate/keyboard";
import { Button, Empty, Failure, Icon, Loading, useTitle } from "quorate/parts";
import { address } from "quorate/route";
import { HistorySketch, Sketch } from "quorate/run/sketch";
import { Topics, covers, link, useCatalogue } from "quorate/views/ideas";
import { pick, t } from "quorate/words";

/** Whether the texts together have all words of `text`. A text is a string or `{en, zh}`. */
function hasWords(texts, text) {
  const plain = (each) => each.normalize("NFKC").toLowerCase();
  const all = plain(texts.flatMap((each) => (typeof each === "string" ? each : Object.values(each))).join(" "));
  return plain(text).split(/\s+/).every((word) => all.includes(word));
}

/** The scenarios that have all words of `text` in their names, their stories, or the titles of their topics. */
export function matching(scenarios, text, topics = []) {
  return scenarios.filter((scenario) => {
    const { id, mechanism, title, story } = scenario;
    return hasWords([id, mechanism, title, story, ...topics.filter((topic) => covers(topic, scenario)).map((topic) => topic.title)], text);
  });
}

export function View() {
  useTitle(t("nav.library"));
  const { value, error, reload } = useCatalogue();
  const [text, setText] = useState("");
  const field = useRef();
  useKeys([{ key: "/", help: "library.find", run: () => field.current?.focus() }]);
  if (error) {
    return html`<${Failure} error=${error} retry=${reload} />`;
  }
  if (!value) {
    return html`<${Loading} />`;
  }
  const topics = value.index.flatMap((section) => section.topics);
  const ideas = text.trim() ? topics.filter(({ title, about }) => hasWords([title, about], text)) : [];
  const shown = matching(value.scenarios, text, topics);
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
    ${!text && html`<ul class="figures entrances">
      <${Entrance} view="course" title=${t("course.title")} about=${t("course.about")} />
      <${Entrance} view="ideas" title=${t("index.title")} about=${t("index.about")} />
    </ul>`}
    ${ideas.length > 0 && html`<section aria-labelledby="ideas">
      <h2 id="ideas">${t("index.title")}</h2>
      <${Topics} topics=${ideas} catalogue=${value} />
    </section>`}
    ${sections.length + ideas.length === 0 && html`<${Empty} title=${t("library.none", { text })}><${Button} onClick=${() => setText("")}>${t("library.all")}<//><//>`}
    ${sections.map((section) => html`<${Section} key=${section.id} section=${section} />`)}
  </div>`;
}

function Entrance({ view, title, about }) {
  return html`<li><a class="card" href=${address(view)}><span><b>${title}</b><span class="about">${about}</span></span></a></li>`;
}

function Section({ section }) {
  const hasPicture = ({ figure, kind }) => figure || kind === "play";
  const figures = section.scenarios.filter(hasPicture);
  const others = section.scenarios.filter((each) => !hasPicture(each));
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
      ${kind === "history" ? html`<${HistorySketch} text=${scenario.text} />` : kind === "play" ? html`<${Emblem} id=${id} />` : html`<${Sketch} scenario=${id} />`}
      <span>
        <b>${pick(title)}</b>
        <span class="about">${pick(story)}</span>
      </span>
    </a>
  </li>`;
}

/** A playground has no single run to draw: it gets its servers, or the bars of its chart. */
function Emblem({ id }) {
  return html`<svg class="sketch emblem" viewBox="0 0 84 96" aria-hidden="true">
    ${id === "play/timing"
      ? [8, 44, 56, 48, 26].map((height, index) => html`<rect x=${7 + 15 * index} y=${76 - height} width="10" height=${height} rx="2" />`)
      : html`<path d="M18 26V70L68 48z" /><path class="rift" d="M46 18l-6 15 8 15-8 15 6 15" />
        <circle cx="18" cy="26" r="9" /><circle cx="18" cy="70" r="9" /><circle class="far" cx="68" cy="48" r="9" />`}
  </svg>`;
}

function Other({ scenario }) {
  return html`<li><a href=${link(scenario)} title=${pick(scenario.story)}>${pick(scenario.title)}</a></li>`;
}
