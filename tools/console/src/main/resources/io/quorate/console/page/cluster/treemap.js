// The entries of `quorate du` as nested rectangles whose areas are proportional to their bytes.

import { html, useEffect, useRef, useState } from "preact";
import { bytes } from "quorate/cluster/units";
import { t } from "quorate/words";

const HEADER = 24;
const PADDING = 3;
const HUES = 7;

export const sizeOf = (entry) => entry.liveBytes + entry.historyBytes;

/** A squarified layout: a strip along the shorter side takes sizes as long as its rectangles get closer to squares. */
export function squarify(sizes, box) {
  if (sizes.length === 0) {
    return [];
  }
  const sum = (length) => sizes.slice(0, length).reduce((all, each) => all + each);
  const { left, top, width, height } = box;
  const thicknessOf = (length) => (Math.max(width, height) * sum(length)) / sum(sizes.length);
  const sidesOf = (length) => sizes.slice(0, length).map((size) => (Math.min(width, height) * size) / sum(length));
  const worstRatio = (length) => Math.max(...sidesOf(length).map((side) => Math.abs(Math.log(side / thicknessOf(length)))));
  let length = 1;
  while (length < sizes.length && worstRatio(length + 1) <= worstRatio(length)) {
    length++;
  }
  const thickness = thicknessOf(length);
  let end = 0;
  const strip = sidesOf(length).map((side) => {
    const offset = end;
    end += side;
    return width >= height ? { left, top: top + offset, width: thickness, height: side } : { left: left + offset, top, width: side, height: thickness };
  });
  const rest = width >= height ? { ...box, left: left + thickness, width: width - thickness } : { ...box, top: top + thickness, height: height - thickness };
  return [...strip, ...squarify(sizes.slice(length), rest)];
}

/** The tiles of an entry's descendants, each after its parent. A tile shows its children only if it has room for them. */
function tiles(parent, box, total, parentHue) {
  const children = parent.children.filter(sizeOf).toSorted((one, other) => sizeOf(other) - sizeOf(one));
  return squarify(children.map(sizeOf), box).flatMap((place, index) => {
    const entry = children[index];
    const isOpen = entry.children.length > 0 && place.width > 4 * HEADER && place.height > 3 * HEADER;
    // A prefix that holds nearly everything stays grey, and leaves the hues to its children.
    const isGrey = entry.kind === "other" || (isOpen && sizeOf(entry) > 0.8 * total);
    const hue = parentHue || (isGrey ? 0 : 1 + (index % HUES));
    const inner = { left: place.left + PADDING, top: place.top + HEADER, width: place.width - 2 * PADDING, height: place.height - HEADER - PADDING };
    return [{ entry, parent, place, hue, isOpen }, ...(isOpen ? tiles(entry, inner, total, hue) : [])];
  });
}

/** The table below it has the same figures and links for keyboards and screen readers. */
export function Treemap({ root, nameOf, linkOf }) {
  const element = useRef();
  const [box, setBox] = useState();
  useEffect(() => {
    const observer = new ResizeObserver(([{ contentRect: { width, height } }]) => setBox({ left: 0, top: 0, width, height }));
    observer.observe(element.current);
    return () => observer.disconnect();
  }, []);
  return html`<div class="treemap" ref=${element} aria-hidden="true">
    ${box && tiles(root, box, sizeOf(root), 0).map(({ entry, parent, place, hue, isOpen }) => html`<a tabindex="-1" href=${linkOf(entry) ?? linkOf(parent)}
      class=${isOpen ? "tile-open" : "tile"} style=${{ ...place, "--hue": `var(--term-${hue})`, "--history": `${(100 * entry.historyBytes) / sizeOf(entry)}%` }}
      title=${`${nameOf(entry)}\n${t("column.live")}: ${bytes(entry.liveBytes)}\n${t("column.history")}: ${bytes(entry.historyBytes)}`}>
      ${place.width > 2 * HEADER && place.height > HEADER && html`<span>${nameOf(entry, parent)}</span>
        ${place.height > 2 * HEADER && html`<small>${bytes(sizeOf(entry))}</small>`}`}
    </a>`)}
  </div>`;
}
