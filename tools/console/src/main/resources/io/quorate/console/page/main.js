// Starts the page: the console's, or the one view of an exported file.

import { html, render } from "preact";
import { App } from "quorate/app";
import { address } from "quorate/route";
import { takeKey } from "quorate/server";
import { applySettings } from "quorate/settings";
import { isSite } from "quorate/site";

takeKey();
if (isSite && !location.hash) {
  history.replaceState(null, "", address("library"));
}
applySettings();
render(html`<${App} />`, document.body);
