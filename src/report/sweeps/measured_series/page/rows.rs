//! The rows that the page of a series offers, with or without a result, and the axes on which they are chosen.

use std::collections::BTreeSet;

use crate::prediction::series::{SeriesAnswer, SeriesRow, SeriesSweep};
use crate::report::sweeps::measured_series::missing::MissingRun;
use crate::report::sweeps::measured_series::words::Noun;
use crate::trace::series::Axes;

pub(super) struct PageAxis {
    pub(super) name: String,
    pub(super) values: Vec<String>,
}

pub(super) struct PageRow<'a> {
    pub(super) size: u32,
    pub(super) axes: &'a Axes,
    /// An index of [`PageRows::curves`].
    pub(super) curve: usize,
    /// The index of its value on each of the page's axes.
    pub(super) at: Vec<usize>,
    pub(super) result: Option<(&'a SeriesSweep, &'a SeriesRow)>,
    /// With repeats, a row may have both a result and runs without one.
    pub(super) missing: Vec<&'a MissingRun>,
}

impl PageRow<'_> {
    /// Returns `size 4, rounds=2`.
    pub(super) fn place(&self) -> String {
        self.axes.appended_to(&format!("size {}", self.size))
    }
}

pub(super) struct PageRows<'a> {
    /// The size, and then the other axes.
    pub(super) axes: Vec<PageAxis>,
    /// The curves of the answer in their order, and then those without any result.
    pub(super) curves: Vec<&'a Axes>,
    pub(super) rows: Vec<PageRow<'a>>,
    /// The index of the row that the page opens with: the advised size of the first curve, or else its largest.
    pub(super) start: usize,
}

impl<'a> PageRows<'a> {
    pub(super) fn new(answer: &'a SeriesAnswer, missing: &'a [MissingRun]) -> PageRows<'a> {
        let mut curves: Vec<&Axes> = answer.curves.iter().map(|curve| &curve.series.axes).collect();
        for run in missing {
            index_or_push(&mut curves, &run.axes);
        }

        let mut rows = Vec::new();
        for (curve, &axes) in curves.iter().enumerate() {
            let sweep = answer.curves.get(curve);
            let missing_here = missing.iter().filter(|run| run.axes == *axes);
            let mut sizes: BTreeSet<u32> = missing_here.clone().map(|run| run.size).collect();
            sizes.extend(sweep.into_iter().flat_map(|sweep| &sweep.rows).map(|row| row.size));

            for size in sizes {
                let result = sweep.and_then(|sweep| Some((sweep, sweep.row(size)?)));
                let missing = missing_here.clone().filter(|run| run.size == size).collect();
                rows.push(PageRow { size, axes, curve, at: Vec::new(), result, missing });
            }
        }

        let first = answer.first();
        let start_size = first.advised_size().unwrap_or(first.series.largest().size);
        let start = rows.iter().position(|row| row.size == start_size).unwrap_or_default();
        let axes = place_on_axes(&mut rows, answer);
        PageRows { axes, curves, rows, start }
    }
}

/// Collects the values of each axis, and gives each row its place among them.
fn place_on_axes(rows: &mut [PageRow<'_>], answer: &SeriesAnswer) -> Vec<PageAxis> {
    let sizes: BTreeSet<u32> = rows.iter().map(|row| row.size).collect();
    let values = sizes.iter().map(u32::to_string).collect();
    let mut axes = vec![PageAxis { name: Noun::for_all(answer).plural().to_owned(), values }];
    axes.extend(answer.axes.iter().map(|name| PageAxis { name: name.clone(), values: Vec::new() }));

    for row in rows {
        row.at.push(sizes.range(..row.size).count());
        for axis in &mut axes[1..] {
            let value = row.axes.get(&axis.name).unwrap_or_default().to_owned();
            row.at.push(index_or_push(&mut axis.values, value));
        }
    }
    axes
}

/// Returns the index of an item, which is added to the list if it is new.
fn index_or_push<T: PartialEq>(list: &mut Vec<T>, item: T) -> usize {
    let index = list.iter().position(|known| *known == item).unwrap_or(list.len());
    if index == list.len() {
        list.push(item);
    }
    index
}
