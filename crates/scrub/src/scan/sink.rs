//! Takes in what the readers report.

use std::io;

use attestry_readers::scan::{Scan as Reading, Sink, Take, Viewer};
use attestry_readers::search::Search;

use super::{Said, Scan, Site, past_limits};
use crate::anonymize::{Probe, Vocabulary, stand_in};
use crate::block::{Block, Place};
use crate::finding::{ByteRange, Category, Channel, Finding, Location, Severity};
use crate::gather::Gathering;
use crate::kind::Kind;
use crate::limits::{Budget, Limits};
use crate::ocr::Ocr;
use crate::read::office::words::{PART_NAME, is_part_name, is_vocabulary};
use crate::report::{Encoding, NotRead, Read, Reason};
use crate::rules::{Notice, Trigger};
use crate::search::{Hit, What};
use crate::view::Sources;
use crate::window::in_parallel;
use crate::{read, received};

impl<'s> Sink<'s> for Scan<'s> {
    fn scanner(&self) -> &'s dyn Search {
        self.scanner
    }

    fn limits(&self) -> Limits {
        self.scanner.limits
    }

    fn budget(&mut self) -> &mut Budget {
        &mut self.budget
    }

    fn set_commit(&mut self, commit: Option<String>) {
        self.commit = commit;
    }

    fn viewer(&mut self) -> Option<&mut dyn Viewer> {
        self.sources.as_mut().map(|sources| sources as &mut dyn Viewer)
    }

    fn text(&mut self, site: &Site, kind: Kind, bytes: &[u8]) {
        crate::plain::read(self, site, kind, bytes);
    }

    fn text_from(&mut self, site: &Site, kind: Kind, source: &mut dyn io::Read) {
        crate::plain::stream(self, site, kind, source);
    }

    fn entry(
        &mut self,
        site: &Site,
        source: &mut dyn io::Read,
        packed: u64,
        take: Take<'_>,
    ) -> Result<u64, Reason> {
        self.read_entry(site, source, packed, take)
    }

    fn fork(
        &mut self,
        count: usize,
        work: &(dyn Fn(&mut Reading<'s>, usize) + Sync),
        meanwhile: Box<dyn FnOnce(&mut Reading<'s>) + '_>,
    ) {
        let (scanner, held) = (self.scanner, self.held);
        let (budget, commit) = (self.budget.clone(), self.commit.clone());
        let shown = self.shown.as_ref().map(Gathering::beside);
        let sources = self.sources.as_ref().map(Sources::fork);
        let one = |at: &usize| {
            let sources = sources.as_ref().map(Sources::fork);
            let (budget, commit, shown) = (budget.clone(), commit.clone(), shown.clone());
            let mut scan = Self { held, budget, commit, shown, sources, ..Self::new(scanner) };
            work(&mut scan, *at);
            scan
        };
        for scan in in_parallel(&Vec::from_iter(0..count), one, || meanwhile(self)) {
            let Scan { read, missing, findings, named, values, shown, sources, .. } = scan;
            if let (Some(all), Some(more)) = (&mut self.sources, sources) {
                all.append(more);
            }
            let room = self.budget.limits().findings_max.saturating_sub(self.named.len());
            self.named.extend(named.into_iter().take(room));
            if self.room() > 0 {
                self.values.extend(values);
            }
            if let (Some(all), Some(more)) = (&mut self.shown, shown) {
                all.append(more);
            }
            self.read.extend(read);
            self.missing.extend(missing);
            for finding in findings {
                if self.room() == 0 {
                    self.no_room(finding.location.path);
                } else {
                    self.findings.push(finding);
                }
            }
        }
    }

    fn file(&mut self, site: &Site, bytes: &[u8]) {
        if self.scanner.is_stopped() {
            return;
        }
        let kind = Kind::of(bytes);
        if site.depth > self.budget.limits().depth_max {
            self.refuse(site, None, kind, Reason::TooDeep);
            return;
        }
        // A document or a deck may draw a logo with shapes.
        let has_part = |name: &str| memchr::memmem::rfind(bytes, name.as_bytes()).is_some();
        if let Some(evidence) = &self.scanner.evidence
            && (crate::anonymize::pictures::may_be_in(kind)
                || kind == Kind::Zip && (has_part("ppt/slides/") || has_part("word/document")))
        {
            evidence.may_have_pictures(&site.path[0]);
        }
        self.file_name(site);
        if !self.view_file(site, kind, bytes) {
            let start = self.transcribed();
            read::file(self, site, kind, bytes);
            self.enclosed(site, bytes, start);
        }
    }

    fn was_read_to(&mut self, site: &Site, kind: Kind, bytes: u64, encoding: Option<Encoding>) {
        self.check_name(site, kind);
        self.read.push(Read { path: site.path.clone(), kind, bytes, encoding, count: 1 });
    }

    fn ocr(&self) -> Option<&'s dyn Ocr> {
        self.scanner.ocr.as_deref().filter(|_| !self.scanner.is_stopped())
    }

    fn refuse(&mut self, site: &Site, part: Option<&str>, kind: Kind, reason: Reason) {
        // What could not be looked into may well be what its name promises.
        let is_told = !(kind == Kind::Unknown && reason != Reason::UnknownKind);
        if part.is_none() && is_told {
            self.check_name(site, kind);
        }
        self.not_read(site, part, kind, reason);
    }

    fn not_read(&mut self, site: &Site, part: Option<&str>, kind: Kind, reason: Reason) {
        let notice = match reason {
            Reason::Encrypted => Some(Notice::Encrypted),
            Reason::Broken => Some(Notice::Broken),
            Reason::TooDeep
            | Reason::TooLarge
            | Reason::Ratio
            | Reason::TooManyEntries
            | Reason::TotalTooLarge => Some(Notice::Bomb),
            _ => None,
        };
        if let Some(notice) = notice {
            let mut location = self.at(site, notice);
            location.part = part.map(str::to_owned);
            let mut said = Said::from(self.scanner.rules.wording(notice));
            if notice == Notice::Bomb
                && let Some(wording) = past_limits(site, kind)
            {
                (said.why, said.what) = wording;
            }
            self.found(notice.id(), said, location, "", 1);
        }
        let part = part.map(str::to_owned);
        self.missing.push(NotRead::new(site.path.clone(), part, kind, reason));
    }

    fn file_name(&mut self, site: &Site) {
        let mut block = Block::whole();
        let field = if site.depth > 1 && is_part_name(site.name()) { PART_NAME } else { "name" };
        // The commit before the path of an earlier version is our own label, which no copy has.
        let path =
            site.name().split_once(':').filter(|_| self.commit.is_some() && self.is_planning());
        block.field(
            Place::of(Channel::FileName),
            field,
            path.map_or(site.name(), |(_, path)| path),
        );
        self.block(site, &block);
    }

    fn notice(&mut self, notice: Notice, location: Location, shown: &str, count: u64) {
        let wording = self.scanner.rules.wording(notice);
        self.found(notice.id(), wording.into(), location, shown, count);
    }

    fn noted(&self, notice: Notice) -> usize {
        self.findings.iter().filter(|finding| finding.rule == notice.id()).count()
    }

    fn is_planning(&self) -> bool {
        self.scanner.evidence.is_some()
            || self.scanner.probe.as_ref().is_some_and(|it| it.is_counting())
    }

    fn needs_displayed_numbers(&self) -> bool {
        self.is_viewing()
            || self.is_planning()
            || self.shown.as_ref().is_some_and(|it| it.is_received)
    }

    fn block(&mut self, site: &Site, block: &Block) {
        if let Some(sources) = &mut self.sources {
            return sources.add_block(site, block);
        }
        if block.is_empty() {
            return;
        }
        let parts =
            self.is_planning().then(|| received::split(block, self.scanner.probe.is_some()));
        for block in parts.as_ref().map_or(std::slice::from_ref(block), |parts| parts) {
            let mut hits = self.scanner.hits(block.text());
            if self.scanner.probe.is_none() {
                crate::detect::columns::add_to(self.scanner, block, &mut hits);
            }
            self.block_hits(site, block, &hits);
        }
    }

    fn block_hits(&mut self, site: &Site, block: &Block, hits: &[Hit]) {
        if let Some(sources) = &mut self.sources {
            return sources.add_block(site, block);
        }
        if let Some(shown) = self.shown.as_mut().filter(|it| site.depth == 1 || it.is_transcript())
        {
            shown.add(block);
        }
        let has_prose = self.scanner.recognizer.is_some()
            && block.each().any(|(place, _)| crate::gather::is_read(place.channel));
        let names =
            has_prose.then(|| crate::detect::model::names(self.scanner, block.text(), hits));
        self.scanner.observe_block(block, hits, names.as_deref().unwrap_or_default());
        for Hit { start, end, what } in hits.iter().chain(names.iter().flatten()) {
            let is_term = matches!(what, What::DenyList | What::Planned(_));
            // While a plan is made, a formula has only its strings left.
            if *what != What::DenyList && block.is_function_name(*start..*end)
                || is_term
                    && !self.is_planning()
                    && received::is_formula_syntax(block, *start..*end)
            {
                continue;
            }
            let location = block.locate_range(&site.path, *start, *end);
            self.hit(*what, location, &block.text()[*start..*end]);
        }
    }

    fn runs(&mut self, site: &Site, runs: &crate::read::runs::Runs, channel: Channel) {
        self.search(&runs.text, |start, end| Location {
            path: site.path.clone(),
            channel,
            bytes: runs.bytes(start, end),
            ..Location::default()
        });
    }

    fn plain(&mut self, site: &Site, text: &str, encoding: Encoding, channel: Channel) {
        if self.is_viewing() {
            let mut block = Block::whole();
            block.push(Place::of(channel), text);
            return self.block(site, &block);
        }
        self.transcribe(text);
        self.transcribe("\n");
        if self.scanner.evidence.is_some() && channel == Channel::CommitMessage {
            self.scanner.observe("", text, &self.scanner.hits(text), Default::default());
        }
        // Matches come in order, so lines and offsets are counted from the last one.
        let (mut seen, mut line, mut offset) = (0, 1, 0);
        self.search(text, |start, end| {
            if start < seen {
                (seen, line, offset) = (0, 1, 0);
            }
            let between = &text[seen..start];
            line += between.bytes().filter(|byte| *byte == b'\n').count() as u64;
            offset += crate::text::file_offset(between, encoding);
            seen = start;
            let length = crate::text::file_offset(&text[start..end], encoding);
            Location {
                path: site.path.clone(),
                channel,
                line: Some(line),
                bytes: Some(ByteRange { start: offset, end: offset + length }),
                ..Location::default()
            }
        });
    }

    fn hit(&mut self, what: What, location: Location, value: &str) {
        let rules = &self.scanner.rules;
        // Parts of styles, themes and fonts have words with capitals, and no people.
        let is_profile = location.part.as_deref().is_some_and(|part| part.contains("ICC"));
        let is_technical = location.channel == Channel::OtherPart || is_profile;
        let (category, severity) = (Category::PersonalData, Severity::Low);
        match what {
            What::Rule(at) => {
                let rule = &rules.rules[at];
                if is_technical && matches!(rule.trigger, Trigger::Entity(_)) {
                    return;
                }
                if stand_in::covers(
                    Vocabulary(rules.detector.lexicon()),
                    rule,
                    value,
                    0..value.len(),
                ) {
                    return self.hit(What::StandIn, location, value);
                }
                let said = Said {
                    category: rule.category,
                    severity: rule.severity,
                    why: &rule.why,
                    what: &rule.what,
                };
                self.found(&rule.id, said, location, value, 1);
            }
            What::DenyList | What::Planned(_) if is_vocabulary(value, &location) => {}
            What::DenyList => {
                let said = rules.wording(Notice::DenyList).into();
                self.found(Notice::DenyList.id(), said, location, value, 1);
            }
            What::Model(_) if is_technical => {}
            What::Model(label) => {
                let (rule, severity, why) = label.wording();
                let what = "Replace it if it identifies a person, a client or an employer.";
                self.found(rule, Said { category, severity, why, what }, location, value, 1);
            }
            What::StandIn => {
                let (why, what) = ("Stand-in", "No action is needed if anonymizing put it there.");
                let said = Said { category, severity, why, what };
                self.found(stand_in::RULE, said, location, value, 1);
            }
            What::Planned(row) => {
                let probe = self.scanner.probe.as_ref();
                if !(is_technical
                    && probe.is_some_and(|it| it.is_coincidence(row, value, &location)))
                {
                    let said = Said { category, severity, why: "", what: "" };
                    self.found(Probe::RULE, said, location, &row.to_string(), 1);
                }
            }
        }
    }

    fn mark(&self) -> usize {
        self.findings.len()
    }

    fn since(&self, mark: usize) -> &[Finding] {
        self.findings.get(mark..).unwrap_or_default()
    }

    fn rule_of(&self, what: What) -> &'s str {
        match what {
            What::Rule(at) => &self.scanner.rules.rules[at].id,
            What::DenyList => Notice::DenyList.id(),
            What::Model(label) => label.wording().0,
            What::Planned(_) => Probe::RULE,
            What::StandIn => stand_in::RULE,
        }
    }

    fn room(&self) -> usize {
        self.budget.limits().findings_max.saturating_sub(self.findings.len())
    }

    fn transcribe(&mut self, text: &str) {
        if let Some(shown) = &mut self.shown {
            shown.transcribe(text);
        }
    }

    fn transcribed(&mut self) -> usize {
        self.shown
            .as_mut()
            .and_then(crate::gather::Gathering::transcript)
            .map_or(0, |it| it.body.len())
    }

    fn enclosed(&mut self, site: &Site, bytes: &[u8], start: usize) {
        if let Some(transcript) = self
            .shown
            .as_mut()
            .and_then(crate::gather::Gathering::transcript)
            .filter(|_| site.depth > 1)
        {
            transcript.enclose(site.name(), bytes, start);
        }
    }

    fn transcribe_markup(&mut self, html: &str) {
        if let Some(shown) = &mut self.shown {
            shown.transcribe_markup(html);
        }
    }

    fn is_viewing(&self) -> bool {
        self.sources.is_some()
    }
}
