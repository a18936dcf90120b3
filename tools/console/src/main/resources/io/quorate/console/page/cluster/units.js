// Figures with their units.

import { count } from "quorate/words";

export function bytes(size) {
  const unit = Math.min(4, Math.max(0, Math.floor(Math.log2(Math.max(1, size)) / 10)));
  return `${count(Number((size / 1024 ** unit).toFixed(unit && size / 1024 ** unit < 10 ? 1 : 0)))} ${["B", "KiB", "MiB", "GiB", "TiB"][unit]}`;
}

/** Small numbers keep two digits, so that a rare request does not appear as 0. */
export function rounded(number) {
  return count(number < 10 ? Number(number.toPrecision(2)) : Math.round(number));
}

export function duration(micros) {
  return micros < 1e6 ? `${rounded(micros / 1e3)} ms` : `${rounded(micros / 1e6)} s`;
}

export function percent(share) {
  return `${count(Number((100 * share).toFixed(share < 0.1 ? 1 : 0)))} %`;
}
