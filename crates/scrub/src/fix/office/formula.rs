//! A lexer for spreadsheet formulas: Excel's (ISO/IEC 29500-1 §18.17) and OpenFormula (OpenDocument 1.3, part 4). It
//! finds what a formula refers to, and where it spells out names and text.

use std::ops::Range;

use crate::read::office::address::{Cell, Extent, cell_of, moved_corner};

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Dialect {
    Excel,
    /// OpenFormula, and the conditions of OpenDocument.
    Open,
    /// A list of OpenDocument range addresses.
    Addresses,
}

/// Something that a formula depends on.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Reference {
    /// Cells of the formula's own sheet, of one sheet, or of all sheets between two.
    Cells {
        sheets: Vec<String>,
        extent: Extent,
    },
    /// A defined name or a table, perhaps as a certain sheet knows it.
    Name {
        sheet: Option<String>,
        name: String,
    },
    /// A function, which may be a defined name.
    Call(String),
    /// Columns of a table; all of them if none is named.
    Table {
        name: String,
        columns: Vec<String>,
        is_this_row: bool,
    },
    /// Another workbook.
    External,
    /// Cells that are only known once the formula is evaluated.
    Anywhere,
    Pivot,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Token {
    Text(String),
    Number,
    Sheets(Vec<String>),
    Name(String),
    Column(String),
    Function(String),
    Open,
    Separator,
    Close,
    /// What the preceding tokens refer to. It takes no text.
    Reference(Reference),
}

/// The tokens of a formula with their bytes, in order. Operators and cell addresses have none.
pub(crate) fn tokens(text: &str, dialect: Dialect) -> Vec<(Range<usize>, Token)> {
    lex(text, dialect).tokens
}

/// An Excel formula as it reads after being copied from one cell to another.
pub(crate) fn moved(text: &str, from: Cell, to: Cell) -> String {
    let (mut copy, mut end) = (String::new(), 0);
    for range in lex(text, Dialect::Excel).ranges {
        copy.push_str(&text[end..range.start]);
        end = range.end;
        let corners: Option<Vec<String>> =
            text[range].split(':').map(|it| moved_corner(it, from, to)).collect();
        copy.push_str(&corners.map_or_else(|| "#REF!".to_owned(), |it| it.join(":")));
    }
    copy + &text[end..]
}

fn lex(text: &str, dialect: Dialect) -> Lexer<'_> {
    let (tokens, ranges) = Default::default();
    let mut lexer = Lexer { text, at: 0, dialect, tokens, ranges, is_computed: false };
    if dialect == Dialect::Open {
        let namespace = lexer.take(|c| c.is_ascii_lowercase());
        if !lexer.eat(':') {
            lexer.at = 0;
        } else if namespace == "msoxl" {
            lexer.dialect = Dialect::Excel;
        }
    }
    while let Some(c) = lexer.peek() {
        let start = lexer.at;
        lexer.step(c);
        if lexer.at == start {
            lexer.at += c.len_utf8();
        }
    }
    if lexer.is_computed {
        // A computed range stays on the sheet that it starts from, which for a name is not known here.
        let mut has_name = false;
        for (_, token) in &mut lexer.tokens {
            match token {
                Token::Reference(Reference::Cells { extent, .. }) => *extent = Extent::ALL,
                Token::Name(_) => has_name = true,
                _ => {}
            }
        }
        if has_name {
            lexer.refer(Reference::Anywhere);
        }
    }
    lexer
}

/// A sheet's name as a formula spells it.
pub(crate) fn quoted_sheet(name: &str) -> String {
    // Shorter names, and those with digits, may read as cell addresses.
    if name.len() > 3 && name.bytes().all(|byte| byte.is_ascii_alphabetic() || byte == b'_') {
        return name.to_owned();
    }
    format!("'{}'", name.replace('\'', "''"))
}

struct Lexer<'t> {
    text: &'t str,
    at: usize,
    dialect: Dialect,
    tokens: Vec<(Range<usize>, Token)>,
    /// The bytes of Excel's cell addresses and ranges.
    ranges: Vec<Range<usize>>,
    /// Whether a range is computed, by `OFFSET` or by the range operator.
    is_computed: bool,
}

fn is_word(c: char) -> bool {
    c.is_alphanumeric() || matches!(c, '_' | '.' | '$' | '\\' | '?')
}

impl<'t> Lexer<'t> {
    fn peek(&self) -> Option<char> {
        self.text[self.at..].chars().next()
    }

    fn eat(&mut self, c: char) -> bool {
        let is_next = self.peek() == Some(c);
        if is_next {
            self.at += c.len_utf8();
        }
        is_next
    }

    fn take(&mut self, belongs: impl Fn(char) -> bool) -> &'t str {
        let rest = &self.text[self.at..];
        let length = rest.find(|c: char| !belongs(c)).unwrap_or(rest.len());
        self.at += length;
        &rest[..length]
    }

    fn push(&mut self, start: usize, token: Token) {
        self.tokens.push((start..self.at, token));
    }

    fn refer(&mut self, reference: Reference) {
        self.push(self.at, Token::Reference(reference));
    }

    fn step(&mut self, c: char) {
        let (start, is_excel) = (self.at, self.dialect == Dialect::Excel);
        match c {
            _ if self.dialect == Dialect::Addresses => self.address(),
            '"' => {
                let text = self.quoted(c);
                self.push(start, Token::Text(text));
            }
            '\'' => {
                let sheets = self.quoted(c);
                if self.peek() == Some('!') {
                    self.of_sheets(start, &sheets);
                }
            }
            // The workbook itself, as a chart names it.
            '[' if self.text[start..].starts_with("[0]!") => self.at += 4,
            '[' if is_excel => self.bracket(),
            '[' => {
                self.at += 1;
                self.address();
            }
            '#' => {
                self.at += 1;
                self.take(|c| is_word(c) || c == '/');
            }
            '(' | '{' => self.push(start, Token::Open),
            ')' | '}' => self.push(start, Token::Close),
            ',' | ';' => self.push(start, Token::Separator),
            ':' => self.is_computed = true,
            c if is_word(c) => self.word(),
            _ => {}
        }
    }

    /// Text between quotes, in which a doubled quote is one.
    fn quoted(&mut self, quote: char) -> String {
        let mut text = String::new();
        self.eat(quote);
        loop {
            text.push_str(self.take(|c| c != quote));
            if !(self.eat(quote) && self.eat(quote)) {
                return text;
            }
            text.push(quote);
        }
    }

    fn word(&mut self) {
        let (start, is_excel) = (self.at, self.dialect == Dialect::Excel);
        let word = self.take(is_word);
        let end = self.at;
        match self.peek() {
            Some('(') => return self.function(start, word),
            Some('!') if is_excel => return self.of_sheets(start, word),
            Some('[') if is_excel => {
                self.push(start, Token::Name(word.to_owned()));
                let (columns, is_this_row) = self.columns();
                return self.refer(Reference::Table {
                    name: word.to_owned(),
                    columns,
                    is_this_row,
                });
            }
            Some(':') if is_excel && cell_of(word).is_none() => {
                self.at += 1;
                self.take(is_word);
                if self.peek() == Some('!') {
                    let text = self.text;
                    return self.of_sheets(start, &text[start..self.at]);
                }
            }
            // Conditions have functions such as `cell-content-is-between`.
            Some('-') if !is_excel && word.bytes().all(|byte| byte.is_ascii_lowercase()) => {
                self.take(|c| c.is_ascii_lowercase() || c == '-');
                if self.peek() == Some('(') {
                    return;
                }
            }
            _ => {}
        }
        self.at = start;
        if !is_excel || !self.cells(Vec::new()) {
            self.at = end;
            self.name(start, None, word);
        }
    }

    fn function(&mut self, start: usize, name: &str) {
        self.push(start, Token::Function(name.to_owned()));
        let reference = match name.to_ascii_uppercase().as_str() {
            "INDIRECT" => Reference::Anywhere,
            "GETPIVOTDATA" => Reference::Pivot,
            other => {
                self.is_computed |= other == "OFFSET";
                Reference::Call(name.to_owned())
            }
        };
        self.refer(reference);
    }

    /// A number or a name that was just read.
    fn name(&mut self, start: usize, sheet: Option<String>, word: &str) {
        if word.starts_with(|c: char| c.is_ascii_digit() || c == '.') {
            return self.push(start, Token::Number);
        }
        if ["TRUE", "FALSE"].iter().any(|constant| word.eq_ignore_ascii_case(constant)) {
            return;
        }
        self.push(start, Token::Name(word.to_owned()));
        self.refer(Reference::Name { sheet, name: word.to_owned() });
    }

    /// Reads a cell or a range, if one follows.
    fn cells(&mut self, sheets: Vec<String>) -> bool {
        let start = self.at;
        let first = self.take(is_word);
        let middle = self.at;
        let last = self.eat(':').then(|| self.take(is_word));
        let last = last.filter(|_| !matches!(self.peek(), Some('(' | '!' | '[')));
        let extent = last.and_then(|last| Extent::parse(first, Some(last))).or_else(|| {
            self.at = middle;
            Extent::parse(first, None)
        });
        self.ranges.extend(extent.map(|_| start..self.at));
        match extent {
            Some(extent) => self.refer(Reference::Cells { sheets, extent }),
            None => self.at = start,
        }
        extent.is_some()
    }

    /// What follows the names of sheets, which end before the `!`.
    fn of_sheets(&mut self, start: usize, names: &str) {
        if names.contains('[') {
            return self.external();
        }
        let sheets: Vec<String> = names.splitn(2, ':').map(str::to_owned).collect();
        let first = sheets.first().cloned();
        self.push(start, Token::Sheets(sheets.clone()));
        self.eat('!');
        if !self.cells(sheets) {
            let start = self.at;
            let word = self.take(is_word);
            self.name(start, first, word);
        }
    }

    /// Skips the sheet and cells of a reference to another workbook.
    fn external(&mut self) {
        self.take(|c| is_word(c) || c == '!' || c == ':');
        self.refer(Reference::External);
    }

    /// Another workbook, or columns of the table that the formula is in.
    fn bracket(&mut self) {
        let before = self.tokens.len();
        self.columns();
        if self.peek().is_some_and(|c| is_word(c) || c == '!') {
            self.tokens.truncate(before);
            return self.external();
        }
        self.refer(Reference::Cells { sheets: Vec::new(), extent: Extent::ALL });
    }

    /// The brackets of a structured reference: its columns, and whether it means the formula's own row.
    fn columns(&mut self) -> (Vec<String>, bool) {
        let (mut columns, mut is_this_row, mut depth) = (Vec::new(), false, 0_usize);
        while self.eat('[') {
            depth += 1;
            is_this_row |= self.eat('@');
            let (start, is_special, mut name) = (self.at, self.peek() == Some('#'), String::new());
            loop {
                name.push_str(self.take(|c| !matches!(c, '[' | ']' | '\'')));
                let escaped = if self.eat('\'') { self.peek() } else { None };
                let Some(c) = escaped else { break };
                self.eat(c);
                name.push(c);
            }
            is_this_row |= is_special && name.eq_ignore_ascii_case("#This Row");
            if !is_special && !name.is_empty() && self.peek() == Some(']') {
                self.push(start, Token::Column(name.clone()));
                columns.push(name);
            }
            while depth > 0 && self.eat(']') {
                depth -= 1;
                if depth > 0 {
                    self.take(|c| matches!(c, ',' | ':' | ' '));
                }
            }
            if depth == 0 {
                break;
            }
        }
        (columns, is_this_row)
    }

    /// An OpenDocument range address, such as `$'My plan'.A1:.B2`.
    fn address(&mut self) {
        let (mut sheets, mut ends, mut is_external) = (Vec::new(), Vec::new(), false);
        while ends.len() < 2 {
            self.eat('$');
            let start = self.at;
            let name = match self.peek() {
                Some('\'') => self.quoted('\''),
                _ => self.take(|c| !".:]".contains(c) && !c.is_whitespace()).to_owned(),
            };
            if self.eat('#') {
                is_external = true;
                continue;
            }
            let is_named = !name.is_empty() && !is_external;
            if self.peek() != Some('.') {
                if is_named {
                    self.name(start, None, &name);
                }
                break;
            }
            if is_named {
                self.push(start, Token::Sheets(vec![name.clone()]));
                sheets.push(name);
            }
            self.eat('.');
            ends.push(self.take(|c| !":]".contains(c) && !c.is_whitespace()));
            if !self.eat(':') {
                break;
            }
        }
        sheets.dedup();
        if is_external {
            self.refer(Reference::External);
        } else if let Some(first) = ends.first() {
            let reference = match Extent::parse(first, ends.get(1).copied()) {
                Some(extent) => Reference::Cells { sheets, extent },
                None => Reference::Name { sheet: sheets.pop(), name: (*first).to_owned() },
            };
            self.refer(reference);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The references of a formula, without its functions.
    fn references(formula: &str, dialect: Dialect) -> Vec<Reference> {
        let reference = |(_, token): (Range<usize>, Token)| match token {
            Token::Reference(Reference::Call(_)) => None,
            Token::Reference(reference) => Some(reference),
            _ => None,
        };
        tokens(formula, dialect).into_iter().filter_map(reference).collect()
    }

    fn cells(sheets: &[&str], range: &str) -> Reference {
        let (first, last) = range.split_once(':').map_or((range, None), |(a, b)| (a, Some(b)));
        let sheets = sheets.iter().map(|sheet| (*sheet).to_owned()).collect();
        Reference::Cells { sheets, extent: Extent::parse(first, last).unwrap_or(Extent::ALL) }
    }

    fn name(name: &str) -> Reference {
        Reference::Name { sheet: None, name: name.to_owned() }
    }

    #[test]
    fn excel_formulas_refer_to_cells_names_tables_and_workbooks() {
        let columns = vec!["a b".to_owned(), "c]".to_owned()];
        let table = Reference::Table { name: "T".to_owned(), columns, is_this_row: true };
        for (formula, expected) in [
            ("A1+$B$2", vec![cells(&[], "A1"), cells(&[], "$B$2")]),
            ("SUM(B:C,2:3)*2", vec![cells(&[], "B:C"), cells(&[], "2:3")]),
            ("'It''s'!A1:B1", vec![cells(&["It's"], "A1:B1")]),
            ("rate*LOG10(2)", vec![name("rate")]),
            ("\"Plan!A1\"&1.5&#N/A", vec![]),
            ("T[[#This Row],[a b]:[c']]]+A1", vec![table, cells(&[], "A1")]),
            ("[1]Plan!A1+'[1]My plan'!A1:B2", vec![Reference::External; 2]),
            ("SUM(Jan:Mar!B2)", vec![cells(&["Jan", "Mar"], "B2")]),
            ("INDIRECT(\"A\"&1)", vec![Reference::Anywhere]),
            ("OFFSET(Plan!A1,1,1)", vec![cells(&["Plan"], "")]),
            ("OFFSET(top,1,1)", vec![name("top"), Reference::Anywhere]),
            ("A1:INDEX(B:B,2)", vec![cells(&[], ""); 2]),
        ] {
            assert_eq!(references(formula, Dialect::Excel), expected, "{formula}");
        }
    }

    #[test]
    fn open_formulas_and_addresses_refer_to_the_same() {
        for (formula, expected) in [
            (
                "of:=SUM([$'My plan'.A1:.B2];[.C3])",
                vec![cells(&["My plan"], "A1:B2"), cells(&[], "C3")],
            ),
            ("of:=['file:///a.ods'#$S.A1]*rate", vec![Reference::External, name("rate")]),
            ("of:cell-content-is-in-list([$L.$A$1])", vec![cells(&["L"], "$A$1")]),
            ("msoxl:=Plan!A1", vec![cells(&["Plan"], "A1")]),
        ] {
            assert_eq!(references(formula, Dialect::Open), expected, "{formula}");
        }
        let expected = [cells(&["A"], "A1:A2"), cells(&["b c"], "D1")];
        assert_eq!(references("A.A1:A.A2 'b c'.D1", Dialect::Addresses), expected);
    }

    #[test]
    fn tokens_of_a_truncated_formula_stay_in_order() {
        let formula = "IF('a''é'!A1:B2>T[[#All],[x'#]],\"s\"\"\",[1]X!a:b!,['u'#$S.A1:.B2])";
        for dialect in [Dialect::Excel, Dialect::Open, Dialect::Addresses] {
            for (end, _) in formula.char_indices() {
                let tokens = tokens(&formula[..end], dialect);
                assert!(tokens.is_sorted_by(|a, b| a.0.end <= b.0.start), "{}", &formula[..end]);
            }
        }
    }
}
