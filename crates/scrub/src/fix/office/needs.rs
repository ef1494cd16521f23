//! Decides which hidden sheets, rows, columns and names of a workbook stay, and which formulas lose their source.

use std::collections::{BTreeMap, BTreeSet};

use super::formula::Dialect;
use super::sheet::State;
use super::tally::{Loss, Tally};
use super::workbook::{Cause, Formula, Name, NameKind, Origin, Reads, Target, Workbook};
use crate::finding::Channel;
use crate::fix::Hidden;
use crate::read::office::address::{Area, Cell, Extent, Shift};

/// What keeps a formula from mattering, with its sheet.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Blocker {
    Sheet(usize),
    Row(usize, u32),
    Column(usize, u32),
}

#[derive(Clone, Copy)]
enum Work {
    Formula(usize),
    /// A name, and whether what it reads has to stay.
    Name(usize, bool),
    /// A visible name, which matters if its sheet stays.
    Root(usize),
}

/// A search from the visible content to all that it needs.
#[derive(Default)]
struct Search {
    queue: Vec<Work>,
    waiting: BTreeMap<Blocker, Vec<Work>>,
    names: BTreeSet<(usize, bool)>,
    has_everything: bool,
}

impl Search {
    fn release(&mut self, first: Blocker, last: Blocker) {
        let keys: Vec<Blocker> = self.waiting.range(first..=last).map(|(key, _)| *key).collect();
        for key in keys {
            self.queue.extend(self.waiting.remove(&key).unwrap_or_default());
        }
    }
}

impl Workbook {
    /// Keeps what visible content depends on, directly or not. With [`Hidden::Remove`] only blackouts keep anything.
    pub(crate) fn settle(&mut self, policy: Hidden) {
        self.index();
        // A workbook needs a visible sheet.
        if self.sheets.iter().all(|sheet| sheet.state != State::Visible)
            && let Some(first) = self.sheets.iter_mut().find(|sheet| sheet.state == State::Hidden)
        {
            first.state = State::Visible;
        }
        let is_root =
            |at: &usize| matches!(self.names[*at].kind, NameKind::Visible | NameKind::Lambda);
        let roots = (0..self.names.len()).filter(is_root).map(Work::Root);
        let queue = (0..self.formulas.len()).map(Work::Formula).chain(roots).collect();
        let mut search = Search { queue, ..Search::default() };
        while let Some(work) = search.queue.pop() {
            self.follow(work, policy != Hidden::Remove, &mut search);
        }
        let whole = Extent::ALL.area(Shift::NONE);
        let causes = (0..self.sheets.len()).map(|sheet| Target::Sheet(sheet, Some(whole)));
        self.anywhere = causes.filter_map(|target| self.cause_at(target)).min();
        self.spread_causes();
    }

    fn follow(&mut self, work: Work, keeps: bool, search: &mut Search) {
        let origin = match work {
            Work::Formula(at) => self.formulas[at].origin,
            Work::Root(at) => Origin::on(self.names[at].scope),
            Work::Name(..) => Origin::default(),
        };
        if let Some(blocker) = self.blocker(origin) {
            return search.waiting.entry(blocker).or_default().push(work);
        }
        let (targets, keeps) = match work {
            Work::Formula(at) => {
                let formula = &self.formulas[at];
                let mut targets = self.all_targets(&formula.reads, origin);
                let source = origin.sheet.zip(formula.source);
                targets
                    .extend(source.map(|(sheet, cell)| Target::Sheet(sheet, Some(Area::of(cell)))));
                (targets, keeps || formula.conceals)
            }
            Work::Root(at) => (vec![Target::Name(at)], keeps),
            Work::Name(at, keeps) => {
                self.names[at].is_used = true;
                (self.all_targets(&self.names[at].reads, self.names[at].origin()), keeps)
            }
        };
        for target in targets {
            match target {
                Target::Name(at) if search.names.insert((at, keeps)) => {
                    search.queue.push(Work::Name(at, keeps));
                }
                Target::Sheet(sheet, area) if keeps => self.keep(sheet, area, search),
                Target::Anywhere if keeps && !search.has_everything => {
                    search.has_everything = true;
                    for sheet in 0..self.sheets.len() {
                        self.keep(sheet, Some(Extent::ALL.area(Shift::NONE)), search);
                    }
                }
                _ => {}
            }
        }
    }

    fn blocker(&self, origin: Origin) -> Option<Blocker> {
        let at = origin.sheet?;
        let sheet = self.sheets.get(at)?;
        let area = origin.cell.map(Area::of);
        if sheet.is_removed() || area.is_some_and(|area| sheet.redacted.meets(area)) {
            return Some(Blocker::Sheet(at));
        }
        let area = area.filter(|area| sheet.removes(*area))?;
        let (row, column) = area.first();
        Some(if sheet.rows.meets(area.rows) {
            Blocker::Row(at, row)
        } else {
            Blocker::Column(at, column)
        })
    }

    fn keep(&mut self, at: usize, area: Option<Area>, search: &mut Search) {
        let Some(sheet) = self.sheets.get_mut(at) else { return };
        if sheet.state == State::Hidden {
            sheet.state = State::Kept;
            search.release(Blocker::Sheet(at), Blocker::Sheet(at));
        }
        let Some(area) = area else { return };
        for (first, last) in sheet.rows.give(area.rows, &mut sheet.kept_rows) {
            search.release(Blocker::Row(at, first), Blocker::Row(at, last));
        }
        for (first, last) in sheet.columns.give(area.columns, &mut sheet.kept_columns) {
            search.release(Blocker::Column(at, first), Blocker::Column(at, last));
        }
    }

    /// Marks the names that read something removed, and those that use them.
    fn spread_causes(&mut self) {
        let (mut users, mut queue) =
            (BTreeMap::<usize, Vec<usize>>::new(), Vec::<(usize, Cause)>::new());
        for (at, name) in self.names.iter().enumerate() {
            let scope = name.scope.map(|sheet| Target::Sheet(sheet, None));
            for target in self.all_targets(&name.reads, name.origin()).into_iter().chain(scope) {
                match target {
                    Target::Name(used) => users.entry(used).or_default().push(at),
                    Target::Sheet(sheet, _) if name.kind == NameKind::BuiltIn => {
                        queue.extend(self.cause_at(Target::Sheet(sheet, None)).map(|it| (at, it)));
                    }
                    target => queue.extend(self.cause_at(target).map(|cause| (at, cause))),
                }
            }
            queue.extend((name.kind == NameKind::Macro).then_some((at, Cause::Feature)));
        }
        while let Some((at, cause)) = queue.pop() {
            self.names[at].cause.get_or_insert(cause);
            queue.extend(users.remove(&at).into_iter().flatten().map(|user| (user, cause)));
        }
    }

    fn cause_at(&self, target: Target) -> Option<Cause> {
        match target {
            Target::Sheet(at, area) => {
                let sheet = self.sheets.get(at)?;
                match (sheet.state, area) {
                    (State::Macro, _) => Some(Cause::Feature),
                    (State::Hidden, _) => Some(Cause::Hidden),
                    (_, Some(it))
                        if sheet.rows.meets(it.rows) || sheet.columns.meets(it.columns) =>
                    {
                        Some(Cause::Hidden)
                    }
                    _ => area.filter(|area| sheet.redacted.meets(*area)).map(|_| Cause::Redacted),
                }
            }
            Target::Name(at) => self.names[at].cause,
            Target::External => Some(Cause::External),
            Target::Anywhere => self.anywhere,
            Target::Pivot => self.loses_pivots.then_some(Cause::Feature),
        }
    }

    fn cause(&self, reads: &Reads, origin: Origin) -> Option<Cause> {
        self.all_targets(reads, origin).into_iter().filter_map(|it| self.cause_at(it)).min()
    }

    /// Why a formula cannot stay, once the workbook is settled.
    pub(crate) fn cause_of(
        &self,
        formula: &str,
        dialect: Dialect,
        origin: Origin,
    ) -> Option<Cause> {
        self.cause(&Reads::new(formula, dialect), origin)
    }

    /// Whether a formula refers to something, and all of that stays.
    pub(crate) fn has_source(&self, Formula { reads, origin, .. }: &Formula) -> bool {
        !self.all_targets(reads, *origin).is_empty() && self.cause(reads, *origin).is_none()
    }

    /// Why a cell of a sheet that stays is emptied.
    pub(crate) fn removal(&self, sheet: usize, cell: Cell) -> Option<Cause> {
        let (sheet, area) = (self.sheets.get(sheet)?, Area::of(cell));
        if sheet.redacted.meets(area) {
            return Some(Cause::Redacted);
        }
        sheet.removes(area).then_some(Cause::Hidden)
    }

    /// The cells whose formulas cannot stay.
    pub(crate) fn frozen(&self) -> BTreeMap<(usize, Cell), Cause> {
        let mut frozen = BTreeMap::<(usize, Cell), Cause>::new();
        for Formula { reads, origin, source, .. } in &self.formulas {
            let Some((sheet, cell)) = origin.sheet.zip(origin.cell) else { continue };
            let of_source = |source: Cell| {
                self.removal(sheet, source).or_else(|| frozen.get(&(sheet, source)).copied())
            };
            if let Some(cause) = source.and_then(of_source).or_else(|| self.cause(reads, *origin)) {
                frozen.insert((sheet, cell), cause);
            }
        }
        frozen
    }

    /// Records what becomes of hidden and blacked-out cells.
    pub(crate) fn tell(&self, policy: Hidden, tally: &mut Tally) {
        let unhides = policy == Hidden::Unhide;
        let either = |kept: Loss, shown: Loss| if unhides { shown } else { kept };
        for sheet in &self.sheets {
            match sheet.state {
                State::Hidden => tally.lose_named(Loss::Sheets, &sheet.name),
                State::Kept => {
                    tally.lose_named(either(Loss::SheetsKept, Loss::SheetsShown), &sheet.name)
                }
                State::Visible | State::Macro => {}
            }
            if sheet.is_removed() {
                continue;
            }
            for (channel, loss, count) in [
                (Channel::HiddenRow, Loss::Rows, sheet.rows.count()),
                (Channel::HiddenColumn, Loss::Columns, sheet.columns.count()),
                (Channel::CoveredText, Loss::Redacted, sheet.redacted.count()),
            ] {
                tally.add(channel, count);
                tally.lose(loss, count);
            }
            tally.lose(either(Loss::RowsKept, Loss::RowsShown), sheet.kept_rows.count());
            tally.lose(either(Loss::ColumnsKept, Loss::ColumnsShown), sheet.kept_columns.count());
            tally.lose(either(Loss::FilteredKept, Loss::FilteredShown), sheet.filtered.count());
        }
        let is_lost = |name: &&Name| name.is_removed() && name.kind != NameKind::BuiltIn;
        tally.lose(Loss::Names, self.names.iter().filter(is_lost).count() as u64);
        for formula in self.formulas.iter().filter(|formula| formula.conceals) {
            if self.blocker(formula.origin).is_none()
                && self.cause(&formula.reads, formula.origin).is_some()
            {
                tally.lose(Loss::Blackouts, 1);
            }
        }
    }
}

impl Name {
    pub(crate) fn is_removed(&self) -> bool {
        self.cause.is_some() || (self.kind == NameKind::Optional && !self.is_used)
    }
}
