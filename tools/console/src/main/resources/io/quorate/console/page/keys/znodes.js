// The znodes of a keyspace as a tree, and the stat and ACL of one. Children are read when their parent is opened.

import { html, useEffect, useState } from "preact";
import { Facts } from "quorate/cluster/fields";
import { useFolder } from "quorate/keys/folder";
import { decode, encodeText, textOf, visibleText } from "quorate/keys/text";
import { Icon, Table } from "quorate/parts";
import { count, t } from "quorate/words";

const pathOf = (key) => textOf(decode(key)) ?? "";

export function ZnodeTree({ source, chosen, onKey }) {
  const tree = { source, chosen: pathOf(chosen ?? ""), choose: (path) => onKey(encodeText(path)) };
  return html`<section class="column znodes" aria-label=${t("znode.tree")}>
    <label class="search">
      <${Icon} name="search" />
      <input aria-label=${t("znode.path")} placeholder=${t("znode.path")} onChange=${(event) => tree.choose(`/${event.target.value.replace(/^\/|\/$/g, "")}`)} />
    </label>
    <ul><${Znode} tree=${tree} path="/" mayHaveChildren /></ul>
  </section>`;
}

function Znode({ tree, path, descendants, mayHaveChildren, isEphemeral }) {
  const prefix = path === "/" ? path : `${path}/`;
  const leadsToChosen = path === "/" || `${tree.chosen}/`.startsWith(prefix);
  const [isOpen, setOpen] = useState(leadsToChosen);
  useEffect(() => setOpen((wasOpen) => wasOpen || leadsToChosen), [tree.chosen]);
  return html`<li>
    <div class="znode">
      ${mayHaveChildren && html`<button type="button" aria-expanded=${isOpen} aria-label=${t("znode.children", { path })} onClick=${() => setOpen(!isOpen)}>
        <${Icon} name=${isOpen ? "down" : "right"} />
      </button>`}
      <button type="button" aria-current=${path === tree.chosen ? "true" : undefined} onClick=${() => tree.choose(path)}>
        <span>${visibleText(path.split("/").at(-1) || path)}</span>
        <small>${isEphemeral ? t("znode.ephemeral") : descendants && count(descendants)}</small>
      </button>
    </div>
    ${isOpen && mayHaveChildren && html`<${Children} tree=${tree} prefix=${prefix} />`}
  </li>`;
}

/** A znode is a key, and its descendants are the folder of the same name. That folder may be on the next page. */
function Children({ tree, prefix }) {
  const { entries, next, error, more } = useFolder({ ...tree.source, separator: "/" }, encodeText(prefix), "");
  const folders = new Map(entries.map(({ key, keys }) => [pathOf(key), keys]));
  return html`<ul>
    ${entries.filter(({ key }) => !pathOf(key).endsWith("/")).map(({ key, lease }) => {
      const path = pathOf(key);
      const descendants = folders.get(`${path}/`);
      return html`<${Znode} key=${key} tree=${tree} path=${path} descendants=${descendants} isEphemeral=${Boolean(lease)}
        mayHaveChildren=${descendants > 0 || pathOf(next ?? "").startsWith(path)} />`;
    })}
    ${error && html`<li><p class="bad-text" role="alert">${error.message}</p></li>`}
    ${next && html`<li><button type="button" onClick=${more}>${t("znode.more")}</button></li>`}
  </ul>`;
}

export function ZnodeFacts({ znode: { mode, ttlMillis, stat, acl } }) {
  const columns = [
    { name: "scheme", title: t("znode.scheme"), cell: ({ scheme }) => visibleText(scheme) },
    { name: "id", title: "ID", cell: ({ id }) => visibleText(id) },
    { name: "permissions", title: t("znode.permissions"), cell: ({ permissions }) => permissions.join(", ") },
  ];
  return html`
    <${Facts} facts=${[[t("znode.mode"), mode], ["TTL", ttlMillis > 0 && `${count(ttlMillis)} ms`], ...Object.entries(stat)]} />
    <${Table} label="ACL" columns=${columns} rows=${acl} keyOf=${(row) => acl.indexOf(row)} />
  `;
}
