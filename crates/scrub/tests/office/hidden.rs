//! Cleaning a spreadsheet keeps what its visible content depends on, and tells of every loss.

use attestry_scrub::{Channel, Copied, Effect, Hidden};

use super::{assert_holds, assert_told, bytes_of, case, cells, flat, spreadsheet_ml, workbook};
use crate::support::{cleaned, of, scanner};

fn kept(sheets: &[(&str, &str)], rest: &str) -> Copied {
    cleaned("a.xlsx", &workbook(sheets, rest).bytes(), Hidden::Keep)
}

#[test]
fn a_formula_without_a_stored_result_keeps_its_source_or_the_file_is_refused() {
    let copied = cleaned("a.xlsx", &case("uncached.xlsx"), Hidden::Keep);
    assert_holds(&copied, &["<f>A1*(1+Rates!A1)</f>", "<v>0.2</v>", r#"state="hidden""#], &[]);
    assert_told(&copied, Effect::Kept, "1 hidden sheet (“Rates”)");
    let copied = cleaned("a.xlsx", &case("uncached.xlsx"), Hidden::Remove);
    assert_eq!(copied.bytes, None);
    assert_told(&copied, Effect::Refused, "1 formula without a result");
}

#[test]
fn a_needed_sheet_is_kept_unhidden_or_removed() {
    let copy = |hidden| cleaned("a.xlsx", &case("hidden-rates.xlsx"), hidden);
    assert_holds(&copy(Hidden::Keep), &["A6*(1+Rates!$A$1)", r#"state="hidden""#], &[]);
    assert_holds(&copy(Hidden::Unhide), &["A6*(1+Rates!$A$1)"], &[r#"state="hidden""#]);
    let removed = copy(Hidden::Remove);
    assert_holds(&removed, &["<v>720</v>"], &["Rates", "<f>"]);
    assert_told(&removed, Effect::Lost, "Replaced 5 formulas");
    assert!(
        removed.removed.iter().all(|it| it.channel != Channel::OtherPart),
        "{:?}",
        removed.removed
    );
}

#[test]
fn filtered_rows_are_kept_shown_or_removed_with_a_true_count() {
    let copy = |hidden| cleaned("a.xlsx", &case("filtered.xlsx"), hidden);
    assert_holds(&copy(Hidden::Keep), &["South", "SUM(B2:B21)", "<filterColumn"], &[]);
    assert_told(&copy(Hidden::Keep), Effect::Kept, "15 filtered-out rows");
    assert_holds(
        &copy(Hidden::Unhide),
        &["South", "<autoFilter"],
        &["<filterColumn", r#"4" hidden"#],
    );
    let removed = copy(Hidden::Remove);
    assert_holds(&removed, &[], &["South"]);
    assert_told(&removed, Effect::Lost, "15 hidden rows");
    let rows = removed.removed.iter().filter(|it| it.channel == Channel::HiddenRow);
    assert_eq!(rows.map(|it| it.count).sum::<u64>(), 15);
}

#[test]
fn dependencies_are_followed_through_cells_and_names_and_the_rest_is_removed() {
    let front = cells(&["=A2→3", ".=rate→3", ".UnusedRow|=Unused!A1→1"]);
    let (middle, last, unused) =
        (cells(&["=Last!A1→3"]), cells(&["3|NeededLabel"]), cells(&["UnusedCell"]));
    let sheets =
        [("Front", &*front), (".Middle", &*middle), (".Unused", &*unused), (".Last", &*last)];
    let names = r#"<definedNames><definedName name="rate" hidden="1">Middle!$A$1</definedName></definedNames>"#;
    let copied = kept(&sheets, names);
    assert_holds(&copied, &["<f>A2</f>", "<f>rate</f>", "Middle!$A$1", "NeededLabel"], &["Unused"]);
    assert_told(&copied, Effect::Kept, "2 hidden sheets (“Middle”, “Last”)");
    assert_told(&copied, Effect::Lost, "1 hidden row");
    assert!(copied.notes.iter().all(|note| note.code != "formulas-lost"));
}

#[test]
fn everything_that_can_read_a_hidden_sheet_keeps_it() {
    let rule = r#"<conditionalFormatting sqref="A1"><cfRule dxfId="1"><formula>Back!A1</formula></cfRule></conditionalFormatting>"#;
    let list = r#"<dataValidations><dataValidation sqref="A1"><formula1>Back!A1:A2</formula1></dataValidation></dataValidations>"#;
    let back = cells(&["Needed"]);
    for front in [
        cells(&["=INDIRECT(B1)→1"]),
        cells(&["=SUM(Front:Last!B1)→1"]),
        cells(&["=OFFSET(Back!Z9,-8,-25)→1"]),
        cells(&[]) + rule,
        cells(&[]) + list,
    ] {
        assert_holds(
            &kept(&[("Front", &front), (".Back", &back), ("Last", "")], ""),
            &["Needed"],
            &[],
        );
    }
    let chart =
        "<c:chartSpace><c:val><c:numRef><c:f>Back!$A$1</c:f></c:numRef></c:val></c:chartSpace>";
    let package = workbook(&[("Front", ""), (".Back", &back)], "")
        .part("xl/worksheets/sheet1.xml", "drawing", "xl/drawings/drawing1.xml", "<xdr:wsDr/>")
        .part("xl/drawings/drawing1.xml", "chart", "xl/charts/chart1.xml", chart);
    assert_holds(&cleaned("a.xlsx", &package.bytes(), Hidden::Keep), &["Needed", "Back!$A$1"], &[]);
}

#[test]
fn relationships_are_found_whatever_the_case_of_their_name() {
    let package = workbook(&[("Front", "")], "");
    let package =
        package.part("xl/worksheets/Sheet1.xml", "drawing", "xl/drawings/a.xml", "<xdr:wsDr/>");
    assert_holds(&cleaned("a.xlsx", &package.bytes(), Hidden::Keep), &["<xdr:wsDr/>"], &[]);
}

#[test]
fn a_shared_formula_reads_what_each_of_its_cells_reads() {
    let sheet = r#"<sheetData><row r="1"><c r="A1"><f t="shared" ref="A1:A2" si="0">B3</f><v>0</v></c></row>
        <row r="2"><c r="A2"><f t="shared" si="0"/><v>41</v></c></row><row r="4" hidden="1"><c r="B4"><v>41</v></c></row>
        <row r="5" hidden="1"><c r="B5"><v>4711</v></c></row></sheetData>"#;
    assert_holds(&kept(&[("Front", sheet)], ""), &[r#"<c r="B4"><v>41"#, r#"si="0"/>"#], &["4711"]);
    let removed = cleaned("a.xlsx", &workbook(&[("Front", sheet)], "").bytes(), Hidden::Remove);
    assert_holds(&removed, &[">B3</f>", r#"<c r="A2"><v>41"#], &[]);
    assert_told(&removed, Effect::Lost, "Replaced 1 formula ");
}

#[test]
fn a_table_outlives_a_hidden_column_that_nothing_reads() {
    let sheet = r#"<cols><col min="2" max="2" hidden="1"/></cols>"#.to_owned()
        + &cells(&["Crates|Margin|=SUM(Stock[Crates])→7", "7|4711"]);
    let columns = r#"<tableColumns><tableColumn id="1" name="Crates"/><tableColumn id="2" name="Margin"/></tableColumns>"#;
    let table = spreadsheet_ml("table", r#"displayName="Stock" ref="A1:B2""#, columns);
    let package = workbook(&[("Front", &sheet)], "");
    let package = package.part("xl/worksheets/sheet1.xml", "table", "xl/tables/table1.xml", table);
    let copied = cleaned("a.xlsx", &package.bytes(), Hidden::Keep);
    assert_holds(&copied, &["SUM(Stock[Crates])", "<t>Margin</t>", "table1.xml"], &["4711"]);
}

#[test]
fn a_pivot_table_stays_without_its_cached_data() {
    let source = r#"<cacheSource type="worksheet"><worksheetSource ref="A1:A2" sheet="Data"/></cacheSource>
        <cacheFields><cacheField name="Region"><sharedItems><s v="North"/><s v="Deleted"/></sharedItems></cacheField></cacheFields>"#;
    let cache =
        spreadsheet_ml("pivotCacheDefinition", r#"r:id="records" refreshedBy="Anna""#, source);
    let (front, data) = (cells(&[r#"=GETPIVOTDATA("Region",C1)→1"#]), cells(&["Region", "North"]));
    let (table, definition) = ("xl/pivotTables/table.xml", "xl/pivotCache/cache.xml");
    let file = workbook(&[("Front", &front), (".Data", &data)], "")
        .part("xl/worksheets/sheet1.xml", "pivotTable", table, "<pivotTableDefinition/>")
        .part(table, "pivotCacheDefinition", definition, cache)
        .part(
            definition,
            "pivotCacheRecords",
            "xl/pivotCache/records.xml",
            r#"<r><s v="north"/></r>"#,
        )
        .bytes();
    assert_eq!(of(&scanner().scan("a.xlsx", &file), "hidden.cache").len(), 1);
    let copied = cleaned("a.xlsx", &file, Hidden::Keep);
    assert_holds(
        &copied,
        &["GETPIVOTDATA", r#"refreshOnLoad="1""#, table],
        &["Deleted", "Anna", "records"],
    );
    assert!(of(&scanner().scan("a.xlsx", bytes_of(&copied)), "hidden.cache").is_empty());
    let removed = cleaned("a.xlsx", &file, Hidden::Remove);
    assert_holds(&removed, &[], &["pivotTableDefinition", "GETPIVOTDATA", "North"]);
    assert_told(&removed, Effect::Lost, "1 pivot table");
}

#[test]
fn formulas_on_other_workbooks_are_told_as_lost() {
    let copied = kept(&[("Front", &cells(&["=[1]Data!A1*2→34|=A1+1→35"]))], "");
    assert_holds(&copied, &["<v>34</v>", "<f>A1+1</f>"], &["[1]"]);
    assert_told(&copied, Effect::Lost, "1 formula that read other workbooks");
}

#[test]
fn a_conditional_blackout_keeps_the_hidden_cells_that_it_reads() {
    for (format, fill, stays) in [(0, "000000", true), (1, "FFFF00", false)] {
        let sheet = cells(&["Covered", ".4711"])
            + &format!(
                r#"<conditionalFormatting sqref="A1"><cfRule dxfId="{format}"><formula>$A$2</formula></cfRule></conditionalFormatting>"#
            );
        let styles = format!(
            r##"<style:style style:name="Out"><style:table-cell-properties fo:background-color="#{fill}"/></style:style>
            <style:style style:name="ce1"><style:map style:condition="is-true-formula([.A2])" style:apply-style-name="Out"/></style:style>"##
        );
        let body = r#"<table:table><table:table-row table:visibility="collapse"><table:table-cell office:value="4711"/>
            </table:table-row></table:table>"#;
        for (name, file) in [
            ("a.xlsx", workbook(&[("Front", &sheet)], "").bytes()),
            ("a.fods", flat("spreadsheet", &styles, body)),
        ] {
            let copied = cleaned(name, &file, Hidden::Remove);
            assert_eq!(super::text_of(bytes_of(&copied)).contains("4711"), stays, "{name} {fill}");
        }
    }
}

#[test]
fn an_open_document_keeps_what_it_needs_too() {
    let styles = r#"<style:style style:name="H" style:family="table"><style:table-properties table:display="false"/></style:style>"#;
    let row = |visibility: &str, attributes: &str| {
        format!(
            r#"<table:table-row table:visibility="{visibility}"><table:table-cell {attributes}/></table:table-row>"#
        )
    };
    let body = format!(
        r#"<table:table table:name="Front">{}{}{}{}</table:table>
        <table:table table:name="My rates" table:style-name="H">{}</table:table>
        <table:table table:name="Unused" table:style-name="H"/>"#,
        row("visible", r#"table:formula="of:=[$'My rates'.A1]" office:value="41""#),
        row("visible", r#"table:formula="of:=[.A1]+1" office:value="42""#),
        row("collapse", r#"office:value="4711""#),
        row("filter", r#"office:value="815""#),
        row("visible", r#"office:value="41.0""#),
    );
    let copy = |hidden| cleaned("a.fods", &flat("spreadsheet", styles, &body), hidden);
    assert_holds(&copy(Hidden::Keep), &["'My rates'.A1", "41.0", "815"], &["4711", "Unused"]);
    assert_holds(&copy(Hidden::Unhide), &["41.0", "815"], &["4711", "\"filter\"", "display="]);
    let removed = copy(Hidden::Remove);
    assert_holds(&removed, &["[.A1]+1", r#"value="41""#], &["My rates", "815"]);
    assert_told(&removed, Effect::Lost, "Replaced 1 formula ");
}
