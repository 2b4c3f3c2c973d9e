// The diagram's page. Stopline paints the picture; this script lays a button over each call, and zooms and pans.
import type { CallBox, Diagram, FromPage, Span, ToPage } from "../src/protocol";

declare function acquireVsCodeApi(): { postMessage(message: FromPage): void };
const host = acquireVsCodeApi();

function element<T extends HTMLElement>(id: string, type: new () => T): T {
  const found = document.getElementById(id);
  if (!(found instanceof type)) {
    throw new Error(`The page has no ${id}.`);
  }
  return found;
}

const view = element("view", HTMLElement);
const sheet = element("sheet", HTMLElement);
const picture = element("picture", HTMLImageElement);
const calls = element("calls", HTMLElement);
const remark = element("remark", HTMLElement);
const axis = element("axis", HTMLSelectElement);
const hint = "Click a call to set a stopline. Ctrl+wheel zooms, and dragging pans.";

let shown: Diagram | undefined;
let span: Span | undefined; // chosen by the user; otherwise the view follows the ranks
let whole = false;
let drawing = false;
let outdated = false;

/** At most one picture is under way, so that a slow connection builds no queue. */
function draw(): void {
  outdated = drawing;
  if (drawing || view.clientWidth === 0) {
    return;
  }
  drawing = true;
  const classes = document.body.classList;
  const dark = !classes.contains("vscode-light") && !classes.contains("vscode-high-contrast-light");
  const size = { width: view.clientWidth, height: view.clientHeight, scale: window.devicePixelRatio };
  host.postMessage({ kind: "draw", request: { ...size, ...span, dark, whole, axis: axis.value } });
}

function callButton(box: CallBox): HTMLButtonElement {
  const button = document.createElement("button");
  button.title = box.text;
  button.id = `call-${box.rank}-${box.call}`;
  Object.assign(button.style, { left: `${box.x}px`, top: `${box.y}px`, width: `${box.width}px`, height: `${box.height}px` });
  button.addEventListener("click", () => {
    const side = box.finished ? element("side", HTMLSelectElement).value : "before";
    const frontier = element("frontier", HTMLSelectElement).value;
    host.postMessage({ kind: "stopline", rank: box.rank, call: box.call, side, frontier });
  });
  return button;
}

function show(diagram: Diagram): void {
  if (!shown) {
    remark.textContent = hint;
  }
  shown = diagram;
  if (span && !outdated) {
    span = { begin: diagram.begin, end: diagram.end }; // as Stopline has limited it
  }
  sheet.hidden = false;
  picture.src = `data:image/png;base64,${diagram.png}`;
  picture.width = diagram.width;
  picture.height = diagram.height;
  const focused = document.hasFocus() ? document.activeElement?.id : undefined;
  calls.replaceChildren(...diagram.calls.map(callButton));
  document.getElementById(focused ?? "")?.focus({ preventScroll: true });
}

/** Scales the span around a share of the plot's width, and then shifts it by some pixels. */
function move(factor: number, around: number, pixels: number): void {
  if (shown) {
    const { begin, end } = span ?? shown;
    const length = (end - begin) * factor;
    const first = begin + (end - begin - length) * around + (pixels / shown.plot.width) * length;
    span = { begin: first, end: first + length };
    draw();
  }
}

function fit(all: boolean): void {
  span = undefined;
  whole = all;
  draw();
}

window.addEventListener("message", ({ data: message }: MessageEvent<ToPage>) => {
  if (message.kind === "remark") {
    remark.textContent = remark.title = message.text || hint;
  } else if (message.kind === "changed") {
    draw();
  } else {
    if (message.kind === "picture") {
      show(message.diagram);
    } else {
      shown = span = undefined;
      sheet.hidden = true;
      remark.textContent = remark.title = message.reason;
    }
    drawing = false;
    if (outdated) {
      draw();
    }
  }
});

view.addEventListener("wheel", (event) => {
  const sideways = event.shiftKey ? event.deltaX + event.deltaY : event.deltaX;
  if (shown && event.ctrlKey) {
    event.preventDefault();
    const x = event.clientX - picture.getBoundingClientRect().left - shown.plot.x;
    move(Math.exp(event.deltaY / 400), x / shown.plot.width, 0);
  } else if (event.shiftKey || Math.abs(sideways) > Math.abs(event.deltaY)) {
    move(1, 0, sideways);
  }
});

// A press becomes a drag after a few pixels. Capturing the pointer then keeps it from clicking a call.
let dragFrom: number | undefined;
sheet.addEventListener("pointerdown", (event) => (dragFrom = event.clientX));
sheet.addEventListener("pointermove", (event) => {
  if (event.buttons === 1 && dragFrom !== undefined && Math.abs(dragFrom - event.clientX) > 4) {
    sheet.setPointerCapture(event.pointerId);
    move(1, 0, dragFrom - event.clientX);
    dragFrom = event.clientX;
  }
});

const actions = {
  in: () => { move(0.5, 0.5, 0); },
  out: () => { move(2, 0.5, 0); },
  recent: () => { fit(false); },
  whole: () => { fit(true); },
};
for (const [id, action] of Object.entries(actions)) {
  element(id, HTMLButtonElement).addEventListener("click", action);
}
axis.addEventListener("change", () => { fit(whole); });
for (const button of document.querySelectorAll<HTMLElement>("[data-verb]")) {
  button.addEventListener("click", () => { host.postMessage({ kind: "verb", verb: button.dataset.verb ?? "" }); });
}
new ResizeObserver(draw).observe(view);
new MutationObserver(draw).observe(document.body, { attributeFilter: ["data-vscode-theme-kind"] });
