// The keys and folders directly below a prefix.

import { useEffect, useRef, useState } from "preact";
import { decode, encode, encodeText } from "quorate/keys/text";
import { get } from "quorate/server";

/** Reads page after page of a folder. `start` is what the names must begin with. */
export function useFolder({ keyspace, separator, stale, asked }, prefix, start) {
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
