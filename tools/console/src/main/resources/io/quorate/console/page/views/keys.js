// The keys of a cluster, in columns of folders. A folder costs one request, however full it is.

import { html, useEffect, useRef, useState } from "preact";
import { KeyspaceField, OfKeyspace } from "quorate/cluster/fields";
import "quorate/cluster/words";
import { useKeys } from "quorate/keyboard";
import { useFolder } from "quorate/keys/folder";
import { decode, visible } from "quorate/keys/text";
import { KeyDetails, NewKey } from "quorate/keys/value";
import { ZnodeTree } from "quorate/keys/znodes";
import { Button, Icon, Loading, useTitle } from "quorate/parts";
import { go } from "quorate/route";
import { useServer } from "quorate/server";
import { count, t } from "quorate/words";

const SEPARATORS = ["/", ":", ".", "|", "-"];
const NONE = "none";

/** The address has the keyspace as its path, each open folder as `in`, the chosen key as `key`, and the separator as `by`. */
export function View({ path, query }) {
  return html`<${OfKeyspace} page=${KeysPage} path=${path} query=${query} />`;
}

function KeysPage({ keyspace, query }) {
  useTitle(t("nav.keys"));
  const by = query.get("by") ?? "/";
  const folders = query.getAll("in");
  const key = query.get("key");
  const { value: info } = useServer("/api/console");
  const [asked, ask] = useState(0);
  const layout = useServer(`/api/keys/layout?${new URLSearchParams({ keyspace })}`);
  const isKnown = Boolean(layout.value ?? layout.error);
  const hasZnodes = layout.value?.hasZnodes;
  const writes = info?.writes && !hasZnodes;
  const [stale, setStale] = useState(false);
  const [creates, create] = useState(false);
  const reload = () => {
    layout.reload();
    ask((times) => times + 1);
  };
  const open = (changes) => go("keys", keyspace, { by: by === "/" ? null : by, in: folders, key, ...changes });
  useKeys([{ key: "r", help: "keys.reload", run: reload }]);
  const columns = useRef();
  useEffect(() => {
    columns.current?.lastElementChild.scrollIntoView({ block: "nearest", inline: "end" });
  }, [folders.length, key, isKnown]);

  const source = { keyspace, separator: by === NONE ? "" : by, hasZnodes, stale, asked, readStale: () => setStale(true) };
  return html`<div class="keys">
    <header>
      <h1>${t("nav.keys")}</h1>
      <${KeyspaceField} keyspace=${keyspace} onChange=${(name) => name && go("keys", name)} />
      <label hidden=${hasZnodes}>${t("keys.separator")}${" "}
        <select value=${by} onChange=${(event) => go("keys", keyspace, { by: event.target.value })}>
          ${[...new Set([...SEPARATORS, by === NONE ? "/" : by])].map((each) => html`<option key=${each} value=${each}>${each}</option>`)}
          <option value=${NONE}>${t("keys.no-separator")}</option>
        </select>
      </label>
      <label class="checkbox" title=${t("keys.stale-about")}>
        <input type="checkbox" checked=${stale} onChange=${(event) => setStale(event.target.checked)} />${t("keys.stale")}
      </label>
      <span class="choice">
        <${Button} onClick=${reload}>${t("keys.reload")}<//>
        ${writes && html`<${Button} tone="primary" onClick=${() => create(true)}>${t("keys.new")}<//>`}
      </span>
    </header>
    <div class="browser">
      ${!isKnown && html`<${Loading} />`}
      ${hasZnodes && html`<${ZnodeTree} key=${keyspace} source=${source} chosen=${key} onKey=${(chosen) => open({ in: null, key: chosen })} />`}
      ${isKnown && !hasZnodes && html`<div class="columns" ref=${columns}>${["", ...folders].map(
        (prefix, index) => html`<${Column} key=${keyspace + by + prefix} source=${source} prefix=${prefix} chosen=${folders[index] ?? key}
          onFolder=${(folder) => open({ in: [...folders.slice(0, index), folder], key: null })}
          onKey=${(chosen) => open({ in: folders.slice(0, index), key: chosen })} />`,
      )}</div>`}
      ${isKnown && key && html`<${KeyDetails} key=${keyspace + key} source=${source} name=${key} writes=${writes} onChange=${reload} />`}
    </div>
    ${creates && html`<${NewKey} keyspace=${keyspace} folder=${folders.at(-1) ?? ""} onClose=${() => create(false)}
      onDone=${(chosen) => { reload(); open({ key: chosen }); }} />`}
  </div>`;
}

/** The keys and folders directly below a prefix. More of them are read when the user gets to the end. */
function Column({ source, prefix, chosen, onFolder, onKey }) {
  const [start, setStart] = useState("");
  const { entries, next, busy, error, more } = useFolder(source, prefix, start);
  const end = useRef();
  const length = decode(prefix).length;

  useEffect(() => {
    const observer = new IntersectionObserver((seen) => seen.some((each) => each.isIntersecting) && more());
    if (next) {
      observer.observe(end.current);
    }
    return () => observer.disconnect();
  }, [next, more]);

  return html`<section class="column" aria-label=${prefix ? visible(decode(prefix)) : t("keys.all")}>
    <label class="search">
      <${Icon} name="search" />
      <input type="search" aria-label=${t("keys.start")} placeholder=${t("keys.start")} value=${start} onInput=${(event) => setStart(event.target.value)} />
    </label>
    ${error && html`<div class="failed" role="alert">
      <p class="bad-text">${error.message}</p>
      ${!source.stale && html`<p>${t("keys.stale-about")}</p><${Button} onClick=${source.readStale}>${t("keys.stale")}<//>`}
    </div>`}
    <ul data-own-keys onKeyDown=${moveFocus}>
      ${entries.map((entry) => {
        const bytes = decode(entry.key);
        const name = visible(bytes.subarray(length)) || visible(bytes);
        const isFolder = entry.keys !== undefined;
        return html`<li key=${entry.key + isFolder}>
          <button type="button" aria-current=${entry.key === chosen ? "true" : undefined} onClick=${() => (isFolder ? onFolder : onKey)(entry.key)}>
            <span class=${isFolder ? "folder" : ""}>${name}</span>
            ${isFolder && html`<small>${count(entry.keys)}</small><${Icon} name="right" />`}
          </button>
        </li>`;
      })}
      ${entries.length === 0 && !busy && !error && html`<li class="soft">${t("keys.none")}</li>`}
      ${next && html`<li ref=${end} class="soft">…</li>`}
    </ul>
  </section>`;
}

/** Arrows go through the entries, and to the columns beside this one. */
function moveFocus(event) {
  const item = event.target.closest("li");
  const column = event.target.closest(".column");
  const target = {
    ArrowDown: () => item.nextElementSibling,
    ArrowUp: () => item.previousElementSibling,
    Home: () => item.parentElement.firstElementChild,
    End: () => item.parentElement.lastElementChild,
    ArrowLeft: () => column.previousElementSibling?.querySelector("li:has([aria-current])"),
    ArrowRight: () => column.nextElementSibling?.querySelector("li:has([aria-current]), li"),
  }[event.key];
  if (target) {
    event.preventDefault();
    target()?.querySelector("button")?.focus();
  }
}
