// All tenants of a cluster, as in `quorate tenant list`.

import { html, useMemo, useState } from "preact";
import { Findings, Missing } from "quorate/cluster/findings";
import { Age, Badge, Button, Empty, Failure, Loading, Table, useTitle } from "quorate/parts";
import { go } from "quorate/route";
import { useServer } from "quorate/server";
import { figuresOf, sorted } from "quorate/tenants/figures";
import { Tenant } from "quorate/tenants/tenant";
import { count, t } from "quorate/words";

const INTERVAL_MS = 5000;
/** Further rows are drawn on request. Sorting and searching always cover all. */
const ROWS = 100;

/** The path of the address is a tenant, or empty for all. */
export function View({ path, query }) {
  return path ? html`<${Tenant} key=${path} name=${path} />` : html`<${Tenants} query=${query} />`;
}

function Tenants({ query }) {
  useTitle(t("nav.tenants"));
  const { value, error, at, reload } = useServer("/api/tenants", { every: INTERVAL_MS });
  const [text, setText] = useState("");
  const failure = error && html`<${Failure} error=${error} retry=${reload} />`;
  if (!value) {
    return failure ?? html`<${Loading} />`;
  }
  if (value.tenants.length === 0) {
    return failure ?? html`<${Empty} title=${t("tenant.none")}><pre>quorate tenant add blue --certs-dir certs</pre><//>`;
  }
  const troubled = value.tenants.filter(({ findings }) => findings.length > 0).length;
  return html`<div class="page insight tenants">
    <header>
      <h1>${t("nav.tenants")} <span class="soft">${count(value.tenants.length)}</span></h1>
      ${troubled > 0 && html`<${Badge} tone="warn">${t("tenant.troubled", { n: count(troubled) })}<//>`}
      <${Age} at=${at} staleAfter=${15} />
      <input type="search" aria-label=${t("tenant.find")} placeholder=${t("tenant.find")} value=${text} onInput=${(event) => setText(event.target.value)} />
    </header>
    ${failure || html`
      ${value.clusterFindings?.length > 0 && html`<${Findings} findings=${value.clusterFindings} />`}
      <${Missing} all=${value.unknown} />
      <${Rows} overview=${value} text=${text.trim().toLowerCase()} query=${query} />`}
  </div>`;
}

/** The address has the order, so the way back from a tenant keeps it. */
function Rows({ overview, text, query }) {
  const [showsAll, showAll] = useState(false);
  const figures = useMemo(() => figuresOf(overview), [overview]);
  const sort = Object.hasOwn(figures, query.get("sort")) ? query.get("sort") : "state";
  const isReversed = query.has("reverse");
  const sign = isReversed ? -figures[sort].sign : figures[sort].sign;
  const found = overview.tenants.filter((row) => [row, ...row.users].some(({ name }) => name.toLowerCase().includes(text)));
  const rows = sorted(found, figures[sort].value, sign).slice(0, showsAll ? Infinity : ROWS);
  const columns = Object.entries(figures).map(([name, figure]) => ({
    ...figure,
    name,
    order: name !== sort ? undefined : sign > 0 ? "ascending" : "descending",
    title: html`<button type="button" class="link" onClick=${() => go("tenants", "", { sort: name, reverse: name === sort && !isReversed ? 1 : null })}>${t(`column.${name}`)}</button>`,
  }));
  return rows.length === 0 ? html`<p class="panel-empty">${t("tenant.no-match")}</p>` : html`
    <${Table} label=${t("nav.tenants")} columns=${columns} rows=${rows} keyOf=${({ name }) => name} />
    ${found.length > ROWS && html`<${Button} onClick=${() => showAll(!showsAll)}>${t("activity.rows", { n: count(showsAll ? ROWS : found.length) })}<//>`}`;
}
