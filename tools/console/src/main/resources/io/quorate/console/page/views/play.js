// A playground: a few sentences, something to try, and challenges. The library has its title.

import { html } from "preact";
import { Empty, Failure, Loading, useTitle } from "quorate/parts";
import { Replicas } from "quorate/play/replicas";
import { Timing } from "quorate/play/timing";
import { address } from "quorate/route";
import { useServer } from "quorate/server";
import { pick, t } from "quorate/words";

export function View({ path, query }) {
  const library = useServer("/api/library");
  const all = useServer("/api/playgrounds");
  const failed = [library, all].find(({ error }) => error);
  if (failed) {
    return html`<${Failure} error=${failed.error} retry=${failed.reload} />`;
  }
  if (!library.value || !all.value) {
    return html`<${Loading} />`;
  }
  const titleOf = (id) => library.value.scenarios.find((each) => each.id === `play/${id}`).title;
  const playgrounds = all.value.playgrounds.map((each) => ({ ...each, title: titleOf(each.id) }));
  const shown = path ? playgrounds.find(({ id }) => id === path) : playgrounds[0];
  return shown
    ? html`<${Playground} key=${shown.id} playground=${shown} playgrounds=${playgrounds} query=${query} />`
    : html`<${Empty} title=${t("state.unknown")}><a href=${address("library")}>${t("state.home")}</a><//>`;
}

function Playground({ playground, playgrounds, query }) {
  useTitle(pick(playground.title));
  return html`<div class="page playground">
    <h1>${pick(playground.title)}</h1>
    ${playground.text.map((text) => html`<p class="lead">${pick(text)}</p>`)}
    <${playground.moves ? Replicas : Timing} playground=${playground} query=${query} />
    <nav aria-label=${t("play.all")}>
      ${playgrounds.map(({ id, title }) => html`<a key=${id} href=${address("play", id)} aria-current=${id === playground.id ? "page" : undefined}
        onClick=${() => document.getElementById("main").scrollTo(0, 0)}>${pick(title)}</a>`)}
    </nav>
  </div>`;
}
