// Requests to the console's server, which is the only host that the page talks to.

import { useEffect, useRef, useState } from "preact";
import { isSite, recorded } from "quorate/site";
import { t } from "quorate/words";

const KEY = "quorate.key";
let key = "";

/** Moves the key from the printed address, `#key=...`, to where this page's other tabs find it, too. */
export function takeKey() {
  const printed = /^#key=([^&/]+)/.exec(location.hash)?.[1];
  try {
    if (printed) {
      localStorage.setItem(KEY, printed);
    }
    key = localStorage.getItem(KEY) ?? "";
  } catch {
    key = printed ?? "";
  }
  if (printed) {
    history.replaceState(null, "", "#/");
  }
}

/** An answer of the server that is not the wanted one. The message is for the user. */
class Refused extends Error {
  constructor(status, message) {
    super(message);
    this.status = status;
  }
}

/**
 * Sends a request. An object as `body` is sent as JSON, anything else as it is.
 *
 * @returns {Promise<Response>} an answer with status 200
 * @throws {Refused}
 */
export async function send(path, { body, signal } = {}) {
  if (isSite) {
    return recorded(path, body, signal);
  }
  const json = body !== undefined && Object.getPrototypeOf(body) === Object.prototype;
  const request = { headers: { "Quorate-Key": key }, signal };
  if (body !== undefined) {
    request.method = "POST";
    request.headers["Content-Type"] = json ? "application/json" : "application/octet-stream";
    request.body = json ? JSON.stringify(body) : body;
  }
  let response;
  try {
    response = await fetch(path, request);
  } catch (failure) {
    throw failure.name === "AbortError" ? failure : new Refused(0, t("server.gone"));
  }
  if (!response.ok) {
    throw new Refused(response.status, await reason(response));
  }
  return response;
}

async function reason(response) {
  const text = await response.text();
  try {
    return JSON.parse(text).error ?? text;
  } catch {
    return text || t("server.status", { status: response.status });
  }
}

export async function get(path, signal) {
  return (await send(path, { signal })).json();
}

/**
 * A value of the server for a component: `{value, error, at, reload}`. With `every`, it is asked for again that
 * many milliseconds after each answer while the page is visible. After an error the last value stays, and `at`
 * tells how old it is.
 *
 * @param {string | null} path null asks for nothing
 */
export function useServer(path, { every } = {}) {
  const [state, setState] = useState({ path });
  const [again, reload] = useState(0);
  const latest = useRef();
  latest.current = path;
  useEffect(() => {
    if (path === null) {
      return undefined;
    }
    const stop = new AbortController();
    let timer;
    const ask = async () => {
      let change;
      try {
        change = { value: await get(path, stop.signal), at: Date.now(), error: undefined };
      } catch (error) {
        change = { error };
      }
      if (stop.signal.aborted) {
        return;
      }
      setState((old) => ({ ...(old.path === path ? old : {}), path, ...change }));
      if (every) {
        timer = setTimeout(whenVisible, every);
      }
    };
    const whenVisible = () => {
      if (document.hidden) {
        document.addEventListener("visibilitychange", whenVisible, { once: true, signal: stop.signal });
      } else {
        ask();
      }
    };
    ask();
    return () => {
      stop.abort();
      clearTimeout(timer);
    };
  }, [path, every, again]);
  return { ...(state.path === path ? state : { path }), reload: () => reload((count) => count + 1) };
}
