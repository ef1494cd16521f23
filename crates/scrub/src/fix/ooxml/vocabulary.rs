//! Where Office Open XML has free text.

use super::is_xml;
use crate::fix::office::formula::Dialect;
use crate::fix::office::markup::{Role, Vocabulary};
use crate::fix::office::rename::Syntax;
use crate::read::ooxml::sheet::margins;
use crate::read::xml::{Element, is_on};

const FORMULA: Syntax = Syntax::Formula(Dialect::Excel);

#[derive(Default)]
pub(super) struct OfficeOpenXml {
    /// Whether the open cell stores the text that its formula gave.
    is_text_cell: bool,
    /// Word knows its built-in styles by their names.
    is_custom_style: bool,
    /// The outermost element; that of a legacy drawing, which holds HTML, is `xml`.
    root: String,
}

impl Vocabulary for OfficeOpenXml {
    fn role(&mut self, (parent, _): (&str, Role), element: &Element<'_>) -> Role {
        let name = element.name();
        if parent.is_empty() {
            name.clone_into(&mut self.root);
        }
        match name {
            "c" => self.is_text_cell = element.get("t").as_deref() == Some("str"),
            "style" => {
                self.is_custom_style =
                    element.get("customStyle").is_some_and(|it| is_on(Some(&it)));
            }
            _ => {}
        }
        match (parent, name) {
            (_, "p" | "si" | "is" | "rt") => Role::Paragraph,
            (_, "div") => Role::MixedParagraph,
            (_, "rPh") => Role::Guide,
            ("rPh", "t") => Role::Whole(Syntax::Text),
            (_, "t") if element.full_name().starts_with("a:") => Role::Run,
            (_, "t" | "delText") => Role::TrimmedRun,
            (_, "instrText") => Role::Instruction,
            (_, "fldChar") => Role::FieldMark,
            ("r", "tab" | "ptab") => Role::Gap("\t"),
            (_, "br" | "cr" | "sym" | "footnoteReference" | "endnoteReference") => Role::Gap("\n"),
            (_, "noBreakHyphen") => Role::Gap("-"),
            (_, "font" | "span" | "b" | "i" | "u") if self.root == "xml" => Role::Run,
            ("c", "v") if self.is_text_cell => Role::Whole(Syntax::Text),
            ("c", "v") => Role::Structure,
            (_, "v" | "pt") => Role::Whole(Syntax::Value),
            (_, "f" | "nf" | "formula" | "formula1" | "formula2" | "definedName")
            | (_, "calculatedColumnFormula" | "totalsRowFormula") => Role::Whole(FORMULA),
            ("ClientData", _) if name.starts_with("Fmla") => Role::Whole(FORMULA),
            ("ClientData", "ListItem") => Role::Whole(Syntax::Text),
            (_, "formatCode") => Role::Whole(Syntax::NumberFormat),
            _ if margins::ELEMENTS.contains(&name) => Role::Whole(Syntax::Margin),
            ("ClientData" | "positionH" | "positionV", _)
            | (_, "sqref" | "attrName" | "tableStyleId" | "id") => Role::Structure,
            _ => Role::Unknown,
        }
    }

    fn attribute(&self, parent: &str, element: &Element<'_>, name: &str) -> Option<Syntax> {
        let is = |attribute: &str, value: &str| element.get(attribute).as_deref() == Some(value);
        Some(match (element.name(), name) {
            ("Relationship", "Target") if is("TargetMode", "External") => Syntax::Link,
            ("Relationship", "Target") if element.get(name)?.starts_with('#') => Syntax::Link,
            ("Relationship", "Target") | ("Override", "PartName")
                if !is_xml(&element.get(name)?) =>
            {
                Syntax::Path
            }
            (_, "href") => Syntax::Link,
            (
                _,
                "descr" | "title" | "alt" | "altText" | "altTextSummary" | "tooltip" | "tip"
                | "comment",
            )
            | (_, "description" | "caption" | "phldrT" | "matchingName") => Syntax::Text,
            (_, "formatCode") => Syntax::NumberFormat,
            (_, "codeName") => Syntax::Name,
            (_, "typeface") | ("rFonts", "ascii" | "hAnsi" | "cs" | "eastAsia") => Syntax::Font,
            ("font", "name") | ("rFont" | "altName", "val") | ("sym", "font") => Syntax::Font,
            ("name", "val") if parent == "font" => Syntax::Font,

            // WordprocessingML. A style's ID changes in every reference to it.
            ("bookmarkStart", "name") | ("hyperlink", "anchor") | ("style", "styleId") => {
                Syntax::Name
            }
            ("pStyle" | "rStyle" | "tblStyle" | "basedOn" | "next" | "link", "val")
            | ("styleLink" | "numStyleLink" | "clickAndTypeStyle" | "defaultTableStyle", "val") => {
                Syntax::Name
            }
            ("name", "val") if parent == "ffData" => Syntax::Name,
            ("name", "val") if parent == "style" && self.is_custom_style => Syntax::Text,
            ("default", "val") if parent == "textInput" => Syntax::Text,
            ("alias" | "aliases" | "tag" | "listEntry" | "helpText" | "statusText", "val")
            | ("tblCaption" | "tblDescription" | "lvlText", "val")
            | ("listItem", "displayText" | "value")
            | ("dropDownList" | "comboBox", "lastValue")
            | ("textpath", "string") => Syntax::Text,
            ("fldSimple", "instr") => Syntax::Field,
            ("date", "fullDate") => Syntax::Value,

            // DrawingML and PresentationML.
            (
                "docPr" | "cNvPr" | "cSld" | "section" | "custShow" | "oleObj" | "control",
                "name",
            )
            | (
                "theme" | "clrScheme" | "fontScheme" | "fmtScheme" | "themeFamily" | "custClr",
                "name",
            )
            | ("tblStyle", "styleName") => Syntax::Text,
            ("shape" | "rect" | "roundrect" | "oval" | "line" | "group", "id")
            | ("OLEObject", "ShapeID") => Syntax::Name,

            // SpreadsheetML.
            ("sheet", "name") | ("worksheetSource", "sheet") => Syntax::Sheet,
            ("definedName" | "worksheetSource", "name") | ("table", "name" | "displayName") => {
                Syntax::DefinedName
            }
            ("tableColumn", "name") => Syntax::Column,
            ("hyperlink", "location") | ("cfvo", "val") => FORMULA,
            (_, "textlink" | "fmlaLink" | "fmlaRange" | "fmlaTxbx" | "fmlaGroup") => FORMULA,
            ("filter" | "customFilter" | "item", "val") | ("s" | "n" | "d", "v") => Syntax::Value,
            ("sharedItems", "minValue" | "maxValue" | "minDate" | "maxDate") => Syntax::Value,
            ("cellStyle", "name") if element.get("builtinId").is_some() => return None,
            ("cellStyle" | "tableStyle" | "tableStyleInfo" | "pivotTableStyleInfo", "name")
            | (
                "pivotTableDefinition" | "pivotField" | "dataField" | "cacheField" | "pageField",
                "name",
            )
            | ("hyperlink", "display")
            | ("dataValidation", "prompt" | "promptTitle" | "error" | "errorTitle")
            | ("cacheField" | "calculatedItem", "formula")
            | ("cfRule", "text")
            | ("item", "n")
            | ("filter", "stringValue1" | "stringValue2")
            | (_, "totalsRowLabel" | "customList" | "defaultTableStyle" | "defaultPivotStyle") => {
                Syntax::Text
            }
            ("slicerStyle" | "timelineStyle", "name")
            | ("slicer" | "timeline", "style")
            | (_, "defaultSlicerStyle" | "defaultTimelineStyle") => Syntax::Text,
            _ if name.ends_with("Caption") || name.ends_with("CellStyle") => Syntax::Text,
            (_, "id" | "uri" | "Id" | "Type" | "Target" | "ContentType" | "PartName") => {
                return None;
            }
            _ => Syntax::Unknown,
        })
    }
}
