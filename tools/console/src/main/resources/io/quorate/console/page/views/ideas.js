// The index: the ideas of the survey in its order, each with its lessons, playgrounds and scenarios.

import { html } from "preact";
import { Badge, Failure, Loading, useTitle } from "quorate/parts";
import { address } from "quorate/route";
import { useServer } from "quorate/server";
import { pick, t } from "quorate/words";

const SURVEY = "https://www.beikejiedeliulangmao.top/distributed/consistency/";

/** A topic names a scenario by its id, by its mechanism (`M7.1`), or by a group of mechanisms (`M7`). */
export function covers(topic, { id, mechanism }) {
  return topic.of.some((name) => name === id || name === mechanism || mechanism.startsWith(`${name}.`));
}

/** Histories open in the checker, playgrounds on their own page, all others in the player. */
export function link({ id, kind }) {
  return kind === "history" ? address("check", id) : kind === "play" ? `#/${id}` : address("run", id);
}

/** The library, the index and the lessons: `{value, error, reload}`, with a value once all are there. */
export function useCatalogue() {
  const parts = [useServer("/api/library"), useServer("/api/index"), useServer("/api/course")];
  const [library, index, course] = parts.map(({ value }) => value);
  const { error, reload } = parts.find((part) => part.error) ?? {};
  return { value: library && index && course && { ...library, index: index.sections, lessons: course.lessons }, error, reload };
}

export function View() {
  useTitle(t("index.title"));
  const { value, error, reload } = useCatalogue();
  if (!value) {
    return error ? html`<${Failure} error=${error} retry=${reload} />` : html`<${Loading} />`;
  }
  return html`<div class="page library">
    <header><div>
      <h1>${t("index.title")}</h1>
      <p class="soft">${t("index.about")} ${t("index.source")} <a class="cited" lang="zh-CN" href=${SURVEY} rel="noreferrer">分布式一致性</a></p>
    </div></header>
    ${value.index.map(({ title, topics }, number) => html`<section key=${number} aria-labelledby="part-${number}">
      <h2 id="part-${number}">${pick(title)}</h2>
      <${Topics} topics=${topics} catalogue=${value} />
    </section>`)}
  </div>`;
}

export function Topics({ topics, catalogue }) {
  return html`<ul class="topics">${topics.map((topic) => html`<${Topic} key=${topic.title.en} topic=${topic} ...${catalogue} />`)}</ul>`;
}

function Topic({ topic, scenarios, lessons }) {
  const covered = scenarios.filter((each) => covers(topic, each));
  const runs = covered.filter(({ kind }) => kind !== "play");
  const item = (to, title, badge) => html`<li key=${to}><a href=${to}>${badge && html`<${Badge}>${badge}<//> `}${pick(title)}</a></li>`;
  return html`<li>
    <h3>${pick(topic.title)}</h3>
    <p class="soft">${pick(topic.about)}</p>
    <ul>
      ${lessons.map((lesson, index) => covered.some(({ id }) => id === lesson.scenario) && item(address("course", String(index + 1)), lesson.title, t("index.lesson")))}
      ${covered.filter(({ kind }) => kind === "play").map((each) => item(link(each), each.title, t("index.play")))}
    </ul>
    ${runs.length > 0 && html`<details open=${runs.length <= 3}>
      <summary>${t("index.scenarios", { n: runs.length })}</summary>
      <ul>${runs.map((each) => item(link(each), each.title))}</ul>
    </details>`}
  </li>`;
}
