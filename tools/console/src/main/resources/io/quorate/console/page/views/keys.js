// The keys of a cluster, in columns of folders. A folder costs one request, however full it is.

import { html, useEffect, useRef, useState } from "preact";
import { useKeys } from "quorate/keyboard";
import { decode, encode, encodeText, visible } from "quorate/keys/text";
import { KeyDetails, NewKey } from "quorate/keys/value";
import { Button, Icon, useTitle } from "quorate/parts";
import { go } from "quorate/route";
import { get, useServer } from "quorate/server";
import { count, t } from "quorate/words";

const SEPARATORS = ["/", ":", ".", "|", "-"];
const NONE = "none";

/** The address has the keyspace as its path, each open folder as `in`, the chosen key as `key`, and the separator as `by`. */
export function View({ path, query }) {
  useTitle(t("nav.keys"));
  const keyspace = path || "default";
  const by = query.get("by") ?? "/";
  const folders = query.getAll("in");
  const key = query.get("key");
  const { value: info } = useServer("/api/console");
  const [asked, ask] = useState(0);
  const [stale, setStale] = useState(false);
  const [creates, create] = useState(false);
  const reload = () => ask((times) => times + 1);
  const open = (changes) => go("keys", keyspace, { by: by === "/" ? null : by, in: folders, key, ...changes });
  useKeys([{ key: "r", help: "keys.reload", run: reload }]);
  const columns = useRef();
  useEffect(() => {
    columns.current.lastElementChild.scrollIntoView({ block: "nearest", inline: "end" });
  }, [folders.length, key]);

  const source = { keyspace, separator: by === NONE ? "" : by, stale, asked, readStale: () => setStale(true) };
  return html`<div class="keys">
    <header>
      <h1>${t("nav.keys")}</h1>
      <${KeyspaceField} key=${keyspace} keyspace=${keyspace} />
      <label>${t("keys.separator")}${" "}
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
        ${info?.writes && html`<${Button} tone="primary" onClick=${() => create(true)}>${t("keys.new")}<//>`}
      </span>
    </header>
    <div class="browser">
      <div class="columns" ref=${columns}>${["", ...folders].map(
        (prefix, index) => html`<${Column} key=${keyspace + by + prefix} source=${source} prefix=${prefix} chosen=${folders[index] ?? key}
          onFolder=${(folder) => open({ in: [...folders.slice(0, index), folder], key: null })}
          onKey=${(chosen) => open({ in: folders.slice(0, index), key: chosen })} />`,
      )}</div>
      ${key && html`<${KeyDetails} key=${keyspace + key} source=${source} name=${key} writes=${info?.writes} onChange=${reload} />`}
    </div>
    ${creates && html`<${NewKey} keyspace=${keyspace} folder=${folders.at(-1) ?? ""} onClose=${() => create(false)}
      onDone=${(chosen) => { reload(); open({ key: chosen }); }} />`}
  </div>`;
}

function KeyspaceField({ keyspace }) {
  const { value } = useServer("/api/keyspaces");
  return html`<label>${t("keys.keyspace")}${" "}
    <input list="keyspaces" value=${keyspace} onChange=${(event) => event.target.value && go("keys", event.target.value)} />
    <datalist id="keyspaces">${(value ?? []).map(({ name }) => html`<option key=${name} value=${name} />`)}</datalist>
  </label>`;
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

/** Reads page after page of a folder. `start` is what the names must begin with. */
function useFolder({ keyspace, separator, stale, asked }, prefix, start) {
  const [state, setState] = useState({ entries: [], busy: true });
  const reading = useRef();
  const wanted = encode([...decode(prefix), ...new TextEncoder().encode(start)]);
  const read = async (from, before) => {
    reading.current?.abort();
    const stop = new AbortController();
    reading.current = stop;
    const query = new URLSearchParams({ keyspace, prefix, start: wanted, separator: encodeText(separator) });
    if (from) {
      query.set("from", from);
    }
    if (stale) {
      query.set("stale", "");
    }
    try {
      const page = await get(`/api/keys?${query}`, stop.signal);
      setState({ entries: [...before, ...page.entries], next: page.next });
    } catch (error) {
      if (!stop.signal.aborted) {
        setState({ entries: before, error });
      }
    } finally {
      if (reading.current === stop) {
        reading.current = undefined;
      }
    }
  };
  useEffect(() => {
    read("", []);
    return () => reading.current?.abort();
  }, [keyspace, separator, stale, asked, wanted]);
  return { ...state, more: () => reading.current || read(state.next, state.entries) };
}
