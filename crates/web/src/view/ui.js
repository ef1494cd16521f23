// Elements and messages for the view's modules.

const catalogue = document.documentElement.lang === "de" ? "./de.js" : "./en.js";
/** @type {Record<string, string>} */
const messages = (await import(catalogue)).default;

/**
 * @param {string} id
 * @param {string | number} [value]
 * @returns {string} Empty if there is no such message.
 */
export function say(id, value = "") {
  return (messages[id] ?? "").replace("{}", () => `${value}`);
}

/**
 * @template {keyof HTMLElementTagNameMap} K
 * @param {K} name
 * @param {Partial<HTMLElementTagNameMap[K]>} properties
 * @param {(Node | string)[]} children
 * @returns {HTMLElementTagNameMap[K]}
 */
export function element(name, properties, ...children) {
  const made = Object.assign(document.createElement(name), properties);
  made.append(...children);
  return made;
}

/**
 * @param {string} label
 * @param {() => unknown} action
 * @param {Partial<HTMLButtonElement>} [properties]
 */
export function button(label, action, properties = {}) {
  return element("button", { type: "button", className: "quiet", onclick: () => void action(), ...properties }, label);
}

/** @returns {Promise<void>} Resolves after the browser has had a chance to paint and to handle input. */
export function pause() {
  return new Promise((resolve) => (document.hidden ? resolve() : requestAnimationFrame(() => setTimeout(resolve))));
}

/**
 * Replaces an element's children, and gives the focus to the new control that has the ID of the focused one.
 * @param {HTMLElement} parent
 * @param {Node[]} children
 */
export function refill(parent, children) {
  const focused = parent.contains(document.activeElement) ? document.activeElement : null;
  parent.replaceChildren(...children);
  if (focused) (document.getElementById(focused.id) ?? parent).focus({ preventScroll: true });
}

await new Promise((onload) => document.head.append(element("link", { rel: "stylesheet", href: "./style.css", onload, onerror: onload })));
