// The reader's own time, with UTC beside it.

const language = document.documentElement.lang;
// Made once: that takes far longer than using it, and a timeline has a thousand times.
let ownTime;

function inOwnTime(time) {
  const at = new Date(time.dateTime);
  if (at.getTimezoneOffset() === 0) return;
  const utc = document.createElement("span");
  utc.className = "faint";
  utc.textContent = ` (${time.dateTime.slice(11, 16)} UTC)`;
  time.title = time.textContent;
  ownTime ??= new Intl.DateTimeFormat(language, { dateStyle: "long", timeStyle: "short" });
  time.textContent = ownTime.format(at);
  time.append(utc);
}

