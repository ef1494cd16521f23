//! Tables within a text: which cell the reader is in. Tables inside a cell belong to that cell.

use crate::block::Shape;

/// How far the tables of a story are read.
#[derive(Default)]
pub struct Tables {
    /// Tables that are open inside each other.
    depth: u32,
    count: u16,
    row: u16,
    column: u16,
}

impl Tables {
    pub fn open(&mut self, name: &str) {
        match name {
            "tbl" => {
                self.depth += 1;
                if self.depth == 1 {
                    self.count = self.count.saturating_add(1);
                    (self.row, self.column) = (0, 0);
                }
            }
            "tr" if self.depth == 1 => {
                self.row = self.row.saturating_add(1);
                self.column = 0;
            }
            "tc" if self.depth == 1 => self.column = self.column.saturating_add(1),
            _ => {}
        }
    }

    pub fn close(&mut self, name: &str) {
        if name == "tbl" {
            self.depth = self.depth.saturating_sub(1);
        }
    }

    /// What a paragraph is that has this level as a heading, 0 for none.
    pub const fn shape(&self, level: u8) -> Shape {
        match (self.depth, level) {
            (0, 0) => Shape::Plain,
            (0, level) => Shape::Heading(level),
            _ => Shape::Cell(self.count, self.row, self.column),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_table_inside_a_cell_is_part_of_it() {
        let mut tables = Tables::default();
        assert_eq!((tables.shape(0), tables.shape(2)), (Shape::Plain, Shape::Heading(2)));
        for name in ["tbl", "tr", "tc", "tc", "tbl", "tr", "tc"] {
            tables.open(name);
        }
        assert_eq!(tables.shape(1), Shape::Cell(1, 1, 2));
        tables.close("tc");
        tables.close("tbl");
        tables.open("tr");
        tables.open("tc");
        assert_eq!(tables.shape(0), Shape::Cell(1, 2, 1));
        tables.close("tbl");
        assert_eq!(tables.shape(0), Shape::Plain);
    }
}
