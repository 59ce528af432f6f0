/** Entry point of the console's page. All text reaches the document as text nodes, never as HTML. */

import { render } from "preact";
import { Shell } from "./shell.js";
import { finishSignIn } from "./sign-in.js";

void finishSignIn();
render(<Shell />, document.body.appendChild(document.createElement("div")));
