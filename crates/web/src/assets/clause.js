// Clause texts as people read them: every word stays, and the marks for headings and emphasis become what they mean.

/**
 * Moves a text's front matter to a last paragraph, as `display_markdown` does for the pages that the service renders.
 * @param {string} text
 * @returns {string}
 */
function withEdition(text) {
  const [, front, body] = /^---\n(.*?)\n---\n(.*)/s.exec(text) ?? [];
  if (!front) return text;
  const edition = front.split("\n").filter((line) => !/^(set|locale|restates):/.test(line)).map((line) =>
    line.replace(/^version: "?([^"]*)"?/, "Version $1").replace(/^(effective):|^status: /, "$1"));
  return `${body}\n\n${edition.join(" · ")}`;
}

function typeset(source) {
  const made = (name, ...children) => {
    const part = document.createElement(name);
    part.append(...children);
    return part;
  };
  const stressed = (text, at) => (at % 3 === 0 ? text : text ? made(at % 3 === 1 ? "strong" : "em", text) : "");
  const blocks = withEdition(source.textContent).trim().split(/\n{2,}/).map((block, at, all) => {
    if (at === all.length - 1) return Object.assign(made("p", block), { className: "small" });
    const [, heading] = /^#+ (.*?)(?: \{#[\w-]+\})?$/.exec(block) ?? [];
    return heading ? made("h3", heading) : made("p", ...block.split(/\*\*(.+?)\*\*|\b_(.+?)_\b/s).map(stressed));
  });
  source.replaceWith(Object.assign(made("div", ...blocks), { className: "clause", lang: source.lang }));
}
