// What takes the space of a keyspace, as in `quorate du`. A measurement visits every key, so it is never polled.

import { html, useState } from "preact";
import { Facts, KeyspaceField, OfKeyspace, Share } from "quorate/cluster/fields";
import { Treemap, sizeOf } from "quorate/cluster/treemap";
import { bytes, percent } from "quorate/cluster/units";
import "quorate/cluster/words";
import { useKeys } from "quorate/keyboard";
import { decode, encode, encodeText, foldersOf, visible } from "quorate/keys/text";
import { Age, Button, Failure, Table, useTitle } from "quorate/parts";
import { address, go } from "quorate/route";
import { useServer } from "quorate/server";
import { count, t } from "quorate/words";

const LISTED_KEYS = 10;

/** The address has the keyspace as its path, and the prefix as `in`. */
export function View({ path, query }) {
  return html`<${OfKeyspace} page=${SpacePage} path=${path} query=${query} />`;
}

function SpacePage({ keyspace, query }) {
  useTitle(t("nav.space"));
  const prefix = query.get("in") ?? "";
  const [asked, ask] = useState(0);
  const { value, error, at } = useServer(`/api/usage?${new URLSearchParams({ keyspace, prefix, asked })}`);
  const isBusy = !value && !error;
  const measure = () => isBusy || ask(asked + 1);
  useKeys([{ key: "r", help: "space.measure", run: measure }]);
  return html`<div class="page insight space">
    <header>
      <h1>${t("nav.space")}</h1>
      ${at && html`<${Age} at=${at} staleAfter=${Infinity} />`}
      <${KeyspaceField} keyspace=${keyspace} onChange=${(name) => go("space", name)} />
      <${Button} onClick=${measure}>${t("space.measure")}<//>
    </header>
    ${error && html`<${Failure} error=${error} retry=${measure} />`}
    ${isBusy && html`<p class="loading" role="status">${t("space.measuring")}</p>`}
    ${value && html`<${Usage} usage=${value} keyspace=${keyspace} />`}
  </div>`;
}

const keyOf = (entry) => decode(entry.nameBase64 ?? encodeText(entry.name));
const hasName = ({ kind }) => kind === "prefix" || kind === "key";

/** The whole name of an entry, or the part after that of its parent. */
function nameOf(entry, parent) {
  if (!hasName(entry)) {
    return t(`entry.${entry.kind}`);
  }
  const key = keyOf(entry);
  return (visible(key.subarray(parent ? keyOf(parent).length : 0)) || visible(key)) + (entry.truncated ? "…" : "");
}

function Usage({ usage: { root, quotaBytes, revision, largestKeys, mostRewrittenKeys }, keyspace }) {
  const linkOf = (entry) => {
    if (!hasName(entry) || entry.truncated) {
      return undefined;
    }
    const key = keyOf(entry);
    return entry.kind === "key" ? address("keys", keyspace, { in: foldersOf(key).map(encode), key: encode(key) }) : address("space", keyspace, { in: encode(key) });
  };
  const figure = (name, cell) => ({ name, title: t(`column.${name}`), cell, end: true });
  const name = { name: "name", title: t("column.name"), cell: (entry) => html`<a class="code clipped" href=${linkOf(entry)} title=${nameOf(entry)}>${nameOf(entry)}</a>` };
  const size = figure("size", (entry) => html`<${Share} part=${sizeOf(entry)} total=${sizeOf(root)}>${bytes(sizeOf(entry))}<//>`);
  const live = figure("live", (entry) => bytes(entry.liveBytes));
  const history = figure("history", (entry) => bytes(entry.historyBytes));
  const versions = figure("versions", (entry) => count(entry.oldVersions));
  const panel = (id, rows, columns) => rows.length > 0 && html`<section data-panel=${id} class=${id === "children" ? "panel-wide" : ""}>
    <h2 class="headline">${t(`panel.${id}`)}</h2>
    <${Table} label=${t(`panel.${id}`)} columns=${columns} rows=${rows} keyOf=${(row) => rows.indexOf(row)} />
  </section>`;
  return html`
    <${Facts} facts=${[
      [t("column.keys"), count(root.keys)],
      [t("column.live"), bytes(root.liveBytes)],
      [t("column.history"), bytes(root.historyBytes)],
      [t("space.quota", { quota: bytes(quotaBytes) }), quotaBytes > 0 && percent(sizeOf(root) / quotaBytes)],
      [t("member.revision"), count(revision)],
    ]} />
    <div class="headline"><${Breadcrumbs} keyspace=${keyspace} prefix=${keyOf(root)} /><span class="soft">${t("space.legend")}</span></div>
    ${root.children.length > 0 ? html`<${Treemap} root=${root} nameOf=${nameOf} linkOf=${linkOf} />` : html`<p class="panel-empty">${t("keys.none")}</p>`}
    <div class="panels">
      ${panel("children", root.children, [name, size, live, history, figure("keys", (entry) => count(entry.keys)), versions])}
      ${panel("largest", largestKeys.slice(0, LISTED_KEYS), [name, live, history])}
      ${panel("rewritten", mostRewrittenKeys.slice(0, LISTED_KEYS), [name, versions, history])}
    </div>
  `;
}

function Breadcrumbs({ keyspace, prefix }) {
  const folders = [...foldersOf(prefix.subarray(0, -1)), prefix].filter(({ length }) => length > 0);
  return html`<nav class="breadcrumbs" aria-label=${t("column.prefix")}>
    <a href=${address("space", keyspace)}>${t("keys.all")}</a>
    ${folders.map((folder, index) => html`<a class="code" href=${address("space", keyspace, { in: encode(folder) })}>${visible(folder.subarray(folders[index - 1]?.length))}</a>`)}
  </nav>`;
}
