// The address names what is shown: `#/run/raft/figure-8-overwritten?step=62`.

import { useEffect, useState } from "preact";

/** The view of an address that names none. With `--endpoints`, the command prints an address with `?cluster`. */
export const START = location.search === "?cluster" ? "cluster" : "live";

/** @returns {{view: string, path: string, query: URLSearchParams}} */
export function parseRoute(hash) {
  const [path, query = ""] = hash.replace(/^#?\/?/, "").split("?", 2);
  const [view, ...rest] = path.split("/");
  return { view: decode(view) || START, path: rest.map(decode).join("/"), query: new URLSearchParams(query) };
}

function decode(part) {
  try {
    return decodeURIComponent(part);
  } catch {
    return part;
  }
}

/** The address of a view. A query value that is a list stands there several times, one that is null or empty not at all. */
export function address(view, path = "", query = {}) {
  const pairs = Object.entries(query).flatMap(([name, value]) => [value].flat().map((each) => [name, each]));
  const text = new URLSearchParams(pairs.filter(([, value]) => value !== null && value !== undefined && value !== "")).toString();
  const encoded = path.split("/").map(encodeURIComponent).join("/");
  return `#/${view === START && !encoded ? "" : view}${encoded ? `/${encoded}` : ""}${text ? `?${text}` : ""}`;
}

export function go(view, path, query) {
  location.hash = address(view, path, query);
}

/** Changes the address without a new entry in the browser's history, and without drawing the page again. */
export function rename(view, path, query) {
  history.replaceState(null, "", address(view, path, query));
}

export function useRoute() {
  const [route, setRoute] = useState(() => parseRoute(location.hash));
  useEffect(() => {
    const changed = () => setRoute(parseRoute(location.hash));
    addEventListener("hashchange", changed);
    return () => removeEventListener("hashchange", changed);
  }, []);
  return route;
}
