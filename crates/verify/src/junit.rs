//! The outcome for continuous integration: JUnit XML, as its servers read it.

use std::fmt::Write as _;

use crate::release::{CacheReport, FINDINGS_MAX, ReleaseReport};
use crate::report::Report;
use crate::verdict::Verdict;

/// One thing that was looked at, and what is wrong with it.
struct Case {
    class: String,
    name: String,
    failure: Option<(String, String)>,
}

impl Report {
    /// One case for each statement, pack and release, and one for each finding in a release.
    #[must_use]
    pub fn to_junit(&self) -> String {
        let mut cases: Vec<Case> = self
            .statements
            .iter()
            .map(|it| case("statement", &it.file, it.verdict, it.reasons.join("; ")))
            .collect();
        let packs = self.packs.iter();
        cases
            .extend(packs.map(|it| {
                case("pack", &it.file, it.verdict, it.fault.clone().unwrap_or_default())
            }));
        cases.extend(
            self.combined_packs
                .iter()
                .map(|it| case("pack", &it.file, it.verdict, it.fault.clone().unwrap_or_default())),
        );
        self.releases.iter().for_each(|release| add_release(release, &mut cases));
        // What else stands in the way has no case of its own.
        let failures = cases.iter().filter(|case| case.failure.is_some()).count();
        if !self.verified && failures == 0 {
            let problems = self.summary.other_problems;
            let reason =
                format!("{problems} problems outside statements; see the text or --json output");
            cases.push(case("input", "everything else", Verdict::Failed, reason));
        }
        write(&cases)
    }
}

fn add_release(release: &ReleaseReport, cases: &mut Vec<Case>) {
    let status = &release.status;
    let reason = match release.verdict {
        Verdict::NotProven => format!("not proven as of size {}", status.as_of),
        _ => {
            let findings: u64 = release.finding_counts.values().sum();
            format!("{findings} findings; at most {FINDINGS_MAX} are listed")
        }
    };
    cases.push(case("release", &release.directory, release.verdict, reason));
    let cache = release.cache.as_ref().map(CacheReport::sentence);
    cases.extend(cache.map(|it| case("cache", &it, Verdict::Verified, String::new())));
    cases.extend(release.findings.iter().map(|finding| Case {
        class: release.directory.clone(),
        name: finding.submission.clone().unwrap_or_else(|| finding.code.to_owned()),
        failure: Some((finding.code.to_owned(), finding.reason.clone())),
    }));
}

fn case(class: &str, name: &str, verdict: Verdict, reason: String) -> Case {
    let failure = (verdict != Verdict::Verified).then(|| (verdict.as_str().to_owned(), reason));
    Case { class: class.to_owned(), name: name.to_owned(), failure }
}

fn write(cases: &[Case]) -> String {
    let failures = cases.iter().filter(|case| case.failure.is_some()).count();
    let mut xml = "<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n".to_owned();
    let tests = cases.len();
    // Writing into memory does not fail.
    let _written = writeln!(
        xml,
        "<testsuites><testsuite name=\"attestry-verify\" tests=\"{tests}\" failures=\"{failures}\">"
    );
    for Case { class, name, failure } in cases {
        let (class, name) = (escaped(class), escaped(name));
        let _written = match failure {
            None => writeln!(xml, "<testcase classname=\"{class}\" name=\"{name}\"/>"),
            Some((kind, reason)) => writeln!(
                xml,
                "<testcase classname=\"{class}\" name=\"{name}\"><failure type=\"{}\">{}</failure></testcase>",
                escaped(kind),
                escaped(reason)
            ),
        };
    }
    xml.push_str("</testsuite></testsuites>\n");
    xml
}

/// Text between tags or quotes; characters that XML 1.0 does not have are replaced.
fn escaped(text: &str) -> String {
    let mut escaped = String::with_capacity(text.len());
    for letter in text.chars() {
        match letter {
            '&' => escaped.push_str("&amp;"),
            '<' => escaped.push_str("&lt;"),
            '>' => escaped.push_str("&gt;"),
            '"' => escaped.push_str("&quot;"),
            '\t' | '\n' | '\r' => escaped.push(' '),
            '\0'..='\u{1f}' | '\u{fffe}' | '\u{ffff}' => escaped.push('\u{fffd}'),
            letter => escaped.push(letter),
        }
    }
    escaped
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn names_from_the_input_make_no_markup() {
        let name = "a<b>&\"\u{1b}c";
        let xml = write(&[case("statement", name, Verdict::Failed, "torn\nhere".to_owned())]);
        assert!(xml.contains("name=\"a&lt;b&gt;&amp;&quot;\u{fffd}c\""), "{xml}");
        assert!(xml.contains("tests=\"1\" failures=\"1\""), "{xml}");
        assert!(xml.contains("<failure type=\"failed\">torn here</failure>"), "{xml}");
        let xml = write(&[case("statement", "good", Verdict::Verified, String::new())]);
        assert!(xml.contains("failures=\"0\"") && !xml.contains("<failure"), "{xml}");
    }
}
