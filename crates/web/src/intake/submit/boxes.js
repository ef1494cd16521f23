// Boxes on pages and images, drawn by pointer or by keyboard. Edges are fractions: left, top, right and bottom.

import { element, say } from "../../view/ui.js";

const STEP = 0.01;
/** A smaller box is a click. */
const SIDE_MIN = 0.004;
/** @type {Record<string, [number, number] | undefined>} */
const ARROWS = { ArrowLeft: [-1, 0], ArrowRight: [1, 0], ArrowUp: [0, -1], ArrowDown: [0, 1] };

const clamp = (/** @type {number} */ value, low = 0, high = 1) => Math.min(Math.max(value, low), high);

/**
 * @param {number[]} edges
 * @param {HTMLElement} box
 */
export function boxAt([left, top, right, bottom], box = element("div", { className: "box" })) {
  box.style.inset = [top, 1 - right, 1 - bottom, left].map((share) => `${100 * share}%`).join(" ");
  return box;
}

/**
 * @param {HTMLElement} surface
 * @returns {Promise<number[] | null>} Null if the contractor cancels.
 */
export function drawBox(surface) {
  let edges = [0.1, 0.05, 0.4, 0.15];
  /** @type {number[] | undefined} */
  let origin;
  const box = boxAt(edges);
  const layer = surface.appendChild(element("div", { className: "drawing", tabIndex: 0, role: "application", ariaLabel: say("view-box-how") }, box));
  const pointOf = (/** @type {PointerEvent} */ { clientX, clientY }) => {
    const { left, top, width, height } = layer.getBoundingClientRect();
    return [clamp((clientX - left) / width), clamp((clientY - top) / height)];
  };
  const drag = (/** @type {PointerEvent} */ event) => {
    if (origin === undefined) return;
    const [[x, y], [toX, toY]] = [origin, pointOf(event)];
    boxAt((edges = [Math.min(x, toX), Math.min(y, toY), Math.max(x, toX), Math.max(y, toY)]), box);
  };
  layer.focus({ preventScroll: true });
  return new Promise((resolve) => {
    const finish = (/** @type {boolean} */ isDrawn) => {
      layer.onblur = null;
      layer.remove();
      resolve(isDrawn && edges[2] - edges[0] >= SIDE_MIN && edges[3] - edges[1] >= SIDE_MIN ? edges : null);
    };
    layer.onblur = () => finish(false);
    layer.onpointermove = drag;
    layer.onpointerdown = (event) => {
      origin = pointOf(event);
      layer.setPointerCapture(event.pointerId);
    };
    layer.onpointerup = (event) => {
      drag(event);
      finish(origin !== undefined);
    };
    layer.onkeydown = (event) => {
      const arrow = ARROWS[event.key];
      if (!arrow && event.key !== "Enter" && event.key !== "Escape") return;
      event.preventDefault();
      if (!arrow) return finish(event.key === "Enter");
      arrow.forEach((direction, axis) => {
        const step = clamp(direction * STEP, event.shiftKey ? edges[axis] + STEP - edges[axis + 2] : -edges[axis], 1 - edges[axis + 2]);
        edges[axis + 2] += step;
        if (!event.shiftKey) edges[axis] += step;
      });
      boxAt(edges, box).scrollIntoView({ block: "nearest", inline: "nearest" });
    };
  });
}
