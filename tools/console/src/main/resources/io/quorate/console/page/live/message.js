// A message of the live cluster, opened: what it is for, and what it contains.

import { html, useState } from "preact";
import { Button, Dialog } from "quorate/parts";
import { t, words } from "quorate/words";

/** The sentence for a message such as `Vote term=2 granted`, if its type has one. */
export function meaningOf(content) {
  const [type] = content.split(" ");
  return `message.${type}` in words ? t(`message.${type}`) : undefined;
}

/** Shows the message `first`, and lets the reader go through the other `messages` that are under way. */
export function MessageDialog({ engine, messages, first, onClose }) {
  const [index, setIndex] = useState(messages.indexOf(first));
  const turn = (way) => () => setIndex((index + way + messages.length) % messages.length);
  const { name, from, to, contents } = messages[index];
  return html`<${Dialog} title=${t("live.message", { name, from, to })} onClose=${onClose}>
    <div class="live-message" aria-live="polite">
      ${contents.map((content) => html`<p>${meaningOf(content)}</p><pre lang="en">${content}</pre>`)}
      ${engine === "raft" && contents.some((content) => /\d\/\d/.test(content)) && html`<p class="soft">${t("live.entry-notation")}</p>`}
    </div>
    ${messages.length > 1 && html`<footer>
      <span class="soft">${t("live.message-number", { number: index + 1, all: messages.length })}</span>
      <${Button} onClick=${turn(-1)}>${t("live.previous-message")}<//>
      <${Button} onClick=${turn(1)}>${t("live.next-message")}<//>
    </footer>`}
  <//>`;
}
