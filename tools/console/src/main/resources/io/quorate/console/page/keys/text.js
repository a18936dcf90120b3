// Keys and values are any bytes. The server sends them as Base64 for addresses.

/** @returns {Uint8Array} */
export function decode(base64) {
  return Uint8Array.from(atob(base64.replaceAll("-", "+").replaceAll("_", "/")), (each) => each.charCodeAt(0));
}

export function encode(bytes) {
  let text = "";
  for (const each of bytes) {
    text += String.fromCharCode(each);
  }
  return btoa(text).replaceAll("+", "-").replaceAll("/", "_").replaceAll("=", "");
}

export function encodeText(text) {
  return encode(new TextEncoder().encode(text));
}

/** The text that the bytes are in UTF-8, or undefined if they are none. */
export function textOf(bytes) {
  try {
    return new TextDecoder("utf-8", { fatal: true, ignoreBOM: true }).decode(bytes);
  } catch {
    return undefined;
  }
}

/** One line for people: what cannot be seen, or changes the order of letters, is escaped. */
export function visible(bytes) {
  const text = textOf(bytes);
  return text === undefined
    ? Array.from(bytes, (each) => (each > 31 && each < 127 ? String.fromCharCode(each) : `\\x${hex(each)}`)).join("")
    : visibleText(text);
}

export function visibleText(text) {
  return text.replace(/[\p{Cc}\p{Zl}\p{Zp}\u200b\u200e\u200f\u202a-\u202e\u2066-\u2069\ufeff]/gu, escaped);
}

const NAMES = { "\n": "\\n", "\r": "\\r", "\t": "\\t" };

function escaped(character) {
  return NAMES[character] ?? `\\u${character.charCodeAt(0).toString(16).padStart(4, "0")}`;
}

function hex(byte) {
  return byte.toString(16).padStart(2, "0");
}

/** Lines of 16 bytes, in hexadecimal and as text. */
export function dump(bytes) {
  const lines = [];
  for (let start = 0; start < bytes.length; start += 16) {
    const line = Array.from(bytes.subarray(start, start + 16));
    const text = line.map((each) => (each > 31 && each < 127 ? String.fromCharCode(each) : "."));
    lines.push(`${start.toString(16).padStart(6, "0")}  ${line.map(hex).join(" ").padEnd(47)}  ${text.join("")}`);
  }
  return lines.join("\n");
}

/** A text as one argument of a shell. */
export function quoted(text) {
  return /^[\w@%+=:,./-]+$/.test(text) ? text : `'${text.replaceAll("'", `'\\''`)}'`;
}

/** The arguments of `quorate put` and `quorate del` that name a key. */
export function keyArguments(bytes) {
  const text = textOf(bytes);
  return text === undefined ? `--key-base64 ${btoa(String.fromCharCode(...bytes))}` : quoted(text);
}

/** The prefixes of a key that end with a slash. As on the server, a slash at the start of a name ends no folder. */
export function foldersOf(bytes) {
  const isSlash = (index) => bytes[index] === "/".charCodeAt(0);
  return [...bytes.keys()].filter((index) => index > 0 && isSlash(index) && !isSlash(index - 1)).map((index) => bytes.subarray(0, index + 1));
}

const INDENTS_MAX = 40;

/** Indents JSON that has no line breaks. Only white space changes: parsing and printing would round long numbers. */
export function formatted(text) {
  if (!/^[{[]/.test(text) || text.trimEnd().includes("\n")) {
    return text;
  }
  try {
    JSON.parse(text);
  } catch {
    return text;
  }
  let depth = 0;
  const newLine = (change) => `\n${"  ".repeat(Math.min(INDENTS_MAX, (depth += change)))}`;
  return text.replace(/"[^"\\]*(?:\\.[^"\\]*)*"|\{\s*\}|\[\s*\]|[{}[\],:\s]/g, (token) => {
    switch (token) {
      case "{":
      case "[":
        return token + newLine(1);
      case "}":
      case "]":
        return newLine(-1) + token;
      case ",":
        return token + newLine(0);
      case ":":
        return ": ";
      default:
        return token.trim();
    }
  });
}
