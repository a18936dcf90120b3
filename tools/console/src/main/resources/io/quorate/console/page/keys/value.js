// One key: its value, its older versions, and its changes.

import { html, useState } from "preact";
import { Facts } from "quorate/cluster/fields";
import { diff } from "quorate/keys/diff";
import { decode, dump, encodeText, formatted, keyArguments, quoted, textOf, visible, visibleText } from "quorate/keys/text";
import { ZnodeFacts } from "quorate/keys/znodes";
import { Button, ConfirmDialog, Dialog, Failure, Loading, download, say } from "quorate/parts";
import { get, send, useServer } from "quorate/server";
import { count, t } from "quorate/words";

/** Longer values are saved as files, because a browser shows them slowly. */
const SHOWN_MAX = 200_000;

function valuePath({ keyspace, stale, asked, hasZnodes, reveals }, name, revision) {
  const query = new URLSearchParams({ keyspace, key: name, asked });
  if (revision) {
    query.set("revision", revision);
  }
  if (stale) {
    query.set("stale", "");
  }
  if (hasZnodes) {
    query.set("znode", "");
  }
  if (reveals) {
    query.set("reveal", "");
  }
  return `/api/keys/value?${query}`;
}

/** The value of a secret is absent from every answer until the user reveals it, which holds only for this key. */
export function KeyDetails({ source: keys, name, writes, onChange }) {
  const [reveals, reveal] = useState(false);
  const source = { ...keys, reveals, reveal: () => reveal(true) };
  const { value, error, reload } = useServer(valuePath(source, name));
  const [task, setTask] = useState();
  const key = decode(name);
  const found = value?.found;
  const done = () => {
    setTask(undefined);
    onChange();
  };
  return html`<section class="key" aria-label=${visible(key)}>
    <h2 class="code">${visible(key)}</h2>
    ${error && html`<${Failure} error=${error} retry=${reload} />`}
    ${!value && !error && html`<${Loading} />`}
    ${value && !found && html`<p class="soft">${t("key.gone")}</p>`}
    ${found && html`
      ${found.object && html`<${ObjectFacts} object=${found.object} />`}
      ${found.znode ? html`<${ZnodeFacts} znode=${found.znode} />` : html`<${KeyFacts} found=${found} />`}
      ${task === "edit" && !isHidden(found)
        ? html`<${Editor} keyspace=${source.keyspace} name=${name} found=${found} onClose=${() => setTask(undefined)} onDone=${done} />`
        : html`
          <div class="choice">
            ${writes && html`<${Button} disabled=${!isEditable(found)} onClick=${() => setTask("edit")}>${t("key.edit")}<//>
              <${Button} onClick=${() => setTask("delete")}>${t("key.delete")}<//>`}
            <${Button} icon="save" disabled=${isHidden(found)} onClick=${() => download(visible(key).replaceAll("/", "_"), "application/octet-stream", decode(found.value))}>${t("key.save")}<//>
            ${reveals && html`<${Button} onClick=${() => reveal(false)}>${t("secret.hide")}<//>`}
          </div>
          ${isHidden(found) ? html`<${HiddenSecret} source=${source} />` : html`<${Content} bytes=${readable(found)} />`}
          <${Versions} source=${source} name=${name} found=${found} />
        `}
      ${task === "delete" && html`<${Deletion} keyspace=${source.keyspace} name=${name} found=${found} onClose=${() => setTask(undefined)} onDone=${done} />`}
    `}
  </section>`;
}

function KeyFacts({ found }) {
  return html`<${Facts} facts=${[
    [t("key.version"), count(found.version)],
    [t("key.modified"), count(found.modRevision)],
    [t("key.created"), count(found.createRevision)],
    [t("key.size"), t("key.bytes", { n: count(found.size) })],
    [t("key.lease"), found.lease],
  ]} />`;
}

function ObjectFacts({ object: { kind, name, namespace, apiVersion } }) {
  const facts = [[t("object.kind"), kind], [t("column.name"), name], [t("object.namespace"), namespace], [t("object.version"), apiVersion]];
  return html`<${Facts} facts=${facts.map(([title, text]) => [title, text && html`<strong>${visibleText(text)}</strong>`])} />`;
}

function HiddenSecret({ source }) {
  return html`<div class="secret"><p>${t("secret.hidden")}</p><${Button} onClick=${source.reveal}>${t("secret.show")}<//></div>`;
}

function isHidden({ value }) {
  return value === undefined;
}

function isEditable(found) {
  return !isHidden(found) && found.outline === undefined && found.size <= SHOWN_MAX && textOf(decode(found.value)) !== undefined;
}

/** A value as it is shown and compared: the outline of a protobuf message, formatted JSON, or the stored bytes. */
function readable({ value, outline }) {
  const bytes = decode(value);
  const text = outline ?? textOf(bytes);
  return text === undefined ? bytes : new TextEncoder().encode(formatted(text));
}

function Content({ bytes }) {
  const text = textOf(bytes);
  const isLong = bytes.length > SHOWN_MAX;
  const shown = isLong ? bytes.subarray(0, SHOWN_MAX) : bytes;
  return html`
    ${bytes.length === 0 && html`<p class="soft">${t("key.empty")}</p>`}
    ${bytes.length > 0 && html`<pre tabindex="0" aria-label=${t("key.value")}>${text === undefined ? dump(shown.subarray(0, SHOWN_MAX / 10)) : isLong ? new TextDecoder().decode(shown) : text}</pre>`}
    ${isLong && html`<p class="soft">${t("key.long", { n: count(SHOWN_MAX) })}</p>`}
  `;
}

/** Older versions, the newest first. Each shows what the next one has changed in it. */
function Versions({ source, name, found }) {
  const [state, setState] = useState({ versions: [] });
  const [open, setOpen] = useState();
  const { keyspace } = source;
  const read = async () => {
    const before = state.versions.at(-1)?.modRevision ?? found.modRevision;
    try {
      const more = await get(`/api/keys/versions?${new URLSearchParams({ keyspace, key: name, before })}`);
      setState({ versions: [...state.versions, ...more.versions], isCompacted: more.isCompacted, isRead: true });
    } catch (error) {
      setState({ ...state, error });
    }
  };
  if (found.version === 1) {
    return undefined;
  }
  const last = state.versions.at(-1);
  const hasMore = !state.isRead || (!state.isCompacted && last && last.version > 1);
  return html`<section class="versions">
    <h3>${t("key.older")}</h3>
    <ol>
      ${state.versions.map((each, index) => {
        const later = state.versions[index - 1];
        return html`<li key=${each.modRevision}>
          <button type="button" class="link" aria-expanded=${open === index} onClick=${() => setOpen(open === index ? undefined : index)}>
            ${t("key.version-at", { version: count(found.znode ? each.version - 1 : each.version), revision: count(each.modRevision) })}</button>
          ${open === index && html`<${Change} source=${source} name=${name} before=${each.readAt} after=${later?.readAt ?? found.modRevision} />`}
        </li>`;
      })}
    </ol>
    ${state.isCompacted && html`<p class="soft">${t("key.compacted")}</p>`}
    ${state.error && html`<p class="bad-text" role="alert">${state.error.message}</p>`}
    ${hasMore && html`<${Button} onClick=${read}>${t("key.show-older")}<//>`}
  </section>`;
}

function Change({ source, name, before, after }) {
  const answers = [useServer(valuePath(source, name, before)), useServer(valuePath(source, name, after))];
  const [old, now] = answers.map(({ value }) => value?.found);
  const error = answers.find((each) => each.error)?.error;
  if (!old || !now) {
    return error ? html`<p class="bad-text" role="alert">${error.message}</p>` : html`<${Loading} />`;
  }
  return isHidden(old) || isHidden(now) ? html`<${HiddenSecret} source=${source} />` : html`<${Difference} before=${readable(old)} after=${readable(now)} />`;
}

/** Bytes that are no text are compared as they are shown. */
function Difference({ before, after }) {
  const isText = textOf(before) !== undefined && textOf(after) !== undefined;
  const lines = isText ? diff(textOf(before), textOf(after)) : diff(dump(before), dump(after));
  const signs = { "+": t("key.added"), "-": t("key.removed") };
  return html`<pre class="diff" tabindex="0" aria-label=${t("key.difference")}>${near(lines).map(
    ({ sign, line }, index) => html`<span key=${index} class=${{ "+": "added", "-": "removed" }[sign]}>${signs[sign] && html`<span class="unseen">${signs[sign]} </span>`}${sign} ${line}</span>`,
  )}</pre>`;
}

/** The changed lines with three around them. */
function near(lines) {
  const changed = lines.map(({ sign }) => sign !== " ");
  return lines.filter((_, index) => changed.slice(Math.max(0, index - 3), index + 4).includes(true));
}

function Editor({ keyspace, name, found, onClose, onDone }) {
  const before = textOf(decode(found.value));
  const [text, setText] = useState(before);
  const [reviews, review] = useState(false);
  const { error, write } = useWrite("put", onDone);
  const save = () => write({ keyspace, key: name, value: encodeText(text), modRevision: found.modRevision });
  const command = `quorate put --keyspace ${quoted(keyspace)} --if-revision ${found.modRevision} ${keyArguments(decode(name))} ${quoted(text)}`;
  return html`<div class="editor">
    ${reviews
      ? html`<${Difference} before=${decode(found.value)} after=${new TextEncoder().encode(text)} />
          <p class="soft">${t("dialog.command")}</p><pre>${command}</pre>`
      : html`<textarea aria-label=${t("key.value")} spellcheck="false" value=${text} onInput=${(event) => setText(event.target.value)}></textarea>`}
    ${error && html`<p class="bad-text" role="alert">${error.message}</p>`}
    <footer class="choice">
      <${Button} onClick=${reviews ? () => review(false) : onClose}>${reviews ? t("key.back") : t("dialog.cancel")}<//>
      ${reviews
        ? html`<${Button} key="save" tone="primary" onClick=${save}>${t("key.write")}<//>`
        : html`<${Button} key="review" tone="primary" disabled=${text === before} onClick=${() => review(true)}>${t("key.review")}<//>`}
    </footer>
  </div>`;
}

function Deletion({ keyspace, name, found, onClose, onDone }) {
  const { error, write } = useWrite("delete", onDone);
  const key = decode(name);
  return html`<${ConfirmDialog} title=${t("key.delete-title")} name=${visible(key)} action=${t("key.delete")} onClose=${onClose}
    onConfirm=${() => write({ keyspace, key: name, modRevision: found.modRevision })}
    command=${`quorate del --keyspace ${quoted(keyspace)} --if-revision ${found.modRevision} ${keyArguments(key)}`}>
    <p>${t("key.delete-about")}</p>
    ${error && html`<p class="bad-text" role="alert">${error.message}</p>`}
  <//>`;
}

export function NewKey({ keyspace, folder, onClose, onDone }) {
  const [name, setName] = useState(textOf(decode(folder)) ?? "");
  const [text, setText] = useState("");
  const { error, write } = useWrite("put", () => {
    onClose();
    onDone(encodeText(name));
  });
  const save = (event) => {
    event.preventDefault();
    write({ keyspace, key: encodeText(name), value: encodeText(text), modRevision: 0 });
  };
  return html`<${Dialog} title=${t("keys.new")} onClose=${onClose}>
    <form onSubmit=${save}>
      <label class="field">${t("key.name")}<input required spellcheck="false" value=${name} onInput=${(event) => setName(event.target.value)} /></label>
      <label class="field">${t("key.value")}<textarea spellcheck="false" value=${text} onInput=${(event) => setText(event.target.value)}></textarea></label>
      <p class="soft">${t("dialog.command")}</p>
      <pre>${`quorate put --keyspace ${quoted(keyspace)} --if-revision 0 ${quoted(name)} ${quoted(text)}`}</pre>
      ${error && html`<p class="bad-text" role="alert">${error.message}</p>`}
      <footer><${Button} onClick=${onClose}>${t("dialog.cancel")}<//><button class="button primary">${t("key.write")}</button></footer>
    </form>
  <//>`;
}

/** Sends a change, which fails if somebody else has changed the key in the meantime. */
function useWrite(change, onDone) {
  const [error, setError] = useState();
  const write = async (body) => {
    try {
      const { revision } = await (await send(`/api/keys/${change}`, { body })).json();
      say(t("key.written", { revision: count(revision) }));
      onDone();
    } catch (failure) {
      setError(failure);
    }
  };
  return { error, write };
}
