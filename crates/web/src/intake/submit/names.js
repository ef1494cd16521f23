// The keys of an organization's name. crates/drafting/src/organizations.rs defines them, and a browser test compares the two.

/** @typedef {{legal_forms: string[], unspaced_forms: string[], separators: string[], qualifiers: string[]}} Forms */

const CONJUNCTIONS = ["and", "und", "et"];
const FORM_WORDS_MAX = 5;
const WORDS_MAX = 20;
/** @type {Record<string, string>} */
const LETTERS = { ß: "ss", ø: "o", ł: "l", đ: "d", æ: "ae", œ: "oe", ı: "i" };
/** @type {Record<string, string>} */
const UMLAUTS = { ä: "ae", ö: "oe", ø: "oe", ü: "ue", å: "aa" };

/**
 * @param {string} text
 * @returns {string} Without case, accents, spaces and punctuation.
 */
function plain(text) {
  const letters = [...text].map((letter) => LETTERS[letter.toLowerCase()] ?? letter.normalize("NFKD").toLowerCase());
  return letters.join("").replace(/[^\p{Alphabetic}\p{N}]/gu, "");
}

/**
 * @param {string} name
 * @param {Forms} forms
 * @returns {{words: string[], hasForm: boolean}} Its words without the legal form.
 */
function parse(name, forms) {
  const text = forms.unspaced_forms.reduce((rest, form) => rest.replaceAll(form, " "), name.normalize("NFC"));
  const all = text.match(/[\p{Alphabetic}\p{N}\p{M}]+/gu)?.slice(0, WORDS_MAX) ?? [];
  if (all.length > 1 && plain(all[0]) === "the") all.shift();
  const words = all.filter((word, place) => place === 0 || !CONJUNCTIONS.includes(plain(word)));
  const count = words.length;
  while (words.some((word) => [...word].length > 1)) {
    const earliest = Math.max(1, words.length - FORM_WORDS_MAX);
    const start = words.findIndex((_, place) => place >= earliest && forms.legal_forms.includes(plain(words.slice(place).join(""))));
    if (start < 0) break;
    words.length = start;
  }
  return { words, hasForm: words.length < count };
}

/**
 * @param {string} name
 * @param {Forms} forms
 * @returns {string[]} Its beginnings that may be a name too.
 */
function beginningsOf(name, forms) {
  const { words, hasForm } = parse(name, forms);
  const isLetter = (/** @type {number} */ place) => [...(words[place] ?? "")].length === 1;
  const isQualified = words.some((_, last) => forms.qualifiers.includes(plain(words.slice(1, last + 1).join(""))));
  const isFirstEnough = words.length === 1 ? hasForm : isQualified;
  const all = words.map((_, last) => words.slice(0, last + 1).join(" "));
  return all.filter((_, last) => (last === 0 ? isFirstEnough : !(isLetter(last) && isLetter(last + 1))));
}

/**
 * @param {string} answer
 * @param {Forms} forms
 * @returns {string[]} The keys of the organizations that the answer may mean.
 */
export function declaredKeys(answer, forms) {
  const spaced = ` ${answer.replace(/[;:()：（）]/gu, " ; ")} `.replace(/\s+/gu, " ");
  const divided = forms.separators.reduce((text, separator) => text.replaceAll(` ${separator} `, " ; "), spaced.toLowerCase());
  const parts = `${spaced};${divided}`.split(";");
  const beginnings = parts.flatMap((part) => [part, ...part.split(",")]).flatMap((piece) => beginningsOf(piece, forms));
  const joined = [answer, ...parts, ...beginnings].map((name) => parse(name, forms).words.join(""));
  const expanded = joined.map((name) => [...name.toLowerCase()].map((letter) => UMLAUTS[letter] ?? letter).join(""));
  return [...new Set([...joined, ...expanded].map(plain))].filter((key) => key !== "");
}
