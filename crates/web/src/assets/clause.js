// Clause texts as people read them: every word stays, and the marks for headings and emphasis become what they mean.

function typeset(source) {
  const made = (name, ...children) => {
    const part = document.createElement(name);
    part.append(...children);
    return part;
  };
  const stressed = (text, at) => (at % 3 === 0 ? text : text ? made(at % 3 === 1 ? "strong" : "em", text) : "");
  const blocks = source.textContent.trim().split(/\n{2,}/).map((block) => {
    const [, facts] = /^---\n(.*)\n---$/s.exec(block) ?? [];
    if (facts) return Object.assign(made("p", facts.replaceAll("\n", " · ")), { className: "small" });
    const [, heading] = /^#+ (.*?)(?: \{#[\w-]+\})?$/.exec(block) ?? [];
    return heading ? made("h3", heading) : made("p", ...block.split(/\*\*(.+?)\*\*|\b_(.+?)_\b/s).map(stressed));
  });
  source.replaceWith(Object.assign(made("div", ...blocks), { className: "clause", lang: source.lang }));
}
