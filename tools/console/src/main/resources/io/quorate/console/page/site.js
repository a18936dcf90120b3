// The pages as `quorate console --export` writes them: recorded answers in files stand in for the server.

import { html, useEffect, useState } from "preact";
import { Dialog, Empty } from "quorate/parts";
import { address } from "quorate/route";
import { t } from "quorate/words";

/** The file that lists the recorded requests. The console's own page names none. */
const LIST = document.querySelector("meta[name=recorded-answers]")?.content;

export const isSite = LIST !== undefined;

/** A request whose answer is not recorded. */
class NotRecorded extends Error {
  needsServer = true;

  constructor() {
    super(t("site.needs"));
  }
}

/** Equal requests have equal names, whatever the order of their parameters and fields. */
export function requestName(path, body) {
  const [route, query] = path.split("?", 2);
  const sorted = (_, value) => (value?.constructor === Object ? Object.entries(value).toSorted(([one], [other]) => (one < other ? -1 : 1)) : value);
  return JSON.stringify([route, Object.fromEntries(new URLSearchParams(query)), body], sorted);
}

/** Addresses are relative, so that the site works below any path. */
async function file(name, signal) {
  const response = await fetch(name, { signal }).catch((failure) => (signal?.aborted ? Promise.reject(failure) : undefined));
  if (!response?.ok) {
    throw new Error(t("site.missing", { file: name }));
  }
  return response;
}

let files;

async function list() {
  const requests = await (await file(LIST)).json();
  return new Map(requests.map((each) => [requestName(each.path, each.body), each.file]));
}

/** The answer that the server gave to this request during the export. */
export async function recorded(path, body, signal) {
  files ??= list().catch((error) => {
    files = undefined;
    throw error;
  });
  const known = await files;
  const name = known.get(requestName(path, body instanceof Blob ? await body.text() : body));
  if (!name) {
    throw new NotRecorded();
  }
  return file(name, signal);
}

/** Stands in for a view that shows a running cluster. */
export function NeedsServer() {
  return html`<${Empty} title=${t("site.title")}><p>${t("site.needs")}</p><a href=${address("library")}>${t("state.home")}</a><//>`;
}

/** Explains why an action such as sharing does nothing, if its view has no place for errors. */
export function ServerNotice() {
  const [isOpen, setOpen] = useState(false);
  useEffect(() => {
    const failed = (event) => {
      if (event.reason instanceof NotRecorded) {
        event.preventDefault();
        setOpen(true);
      }
    };
    addEventListener("unhandledrejection", failed);
    return () => removeEventListener("unhandledrejection", failed);
  }, []);
  return isOpen && html`<${Dialog} title=${t("site.title")} onClose=${() => setOpen(false)}><p>${t("site.needs")}</p><//>`;
}
