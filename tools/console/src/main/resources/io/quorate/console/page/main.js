// Starts the page: the console's, or the one view of an exported file.

import { html, render } from "preact";
import { App } from "quorate/app";
import { takeKey } from "quorate/server";
import { applySettings } from "quorate/settings";

takeKey();
applySettings();
render(html`<${App} />`, document.body);
