use super::axis::{AxisUnit, ChartAxis};
use super::panel_chart::{ChartLine, ChartMark, ChartPanel, PanelChart, Stroke};
use super::text::Font;
use crate::report::render::number;
use crate::report::tests::assert_well_formed;

/// Reads the first numeric attribute of this name.
fn attribute(tag: &str, name: &str) -> Option<f64> {
    tag.split(&format!(" {name}=\"")).nth(1)?.split('"').next()?.parse().ok()
}

/// Asserts that labels and paths are inside of the picture and that no two labels overlap.
pub(in crate::report) fn assert_in_frame(svg: &str) {
    assert_well_formed(svg);
    let width = attribute(svg, "width").expect("a width");
    let height = attribute(svg, "height").expect("a height");

    let mut labels: Vec<(f64, f64, f64)> = Vec::new();
    for text in svg.split("<text").skip(1).filter(|text| !text.contains("rotate")) {
        let shown = text.split('>').nth(1).and_then(|rest| rest.split('<').next()).unwrap_or_default();
        let shown = ["&lt;", "&gt;", "&quot;", "&amp;"]
            .iter()
            .fold(shown.to_owned(), |shown, entity| shown.replace(entity, "&"));
        let x = attribute(text, "x").expect("x");
        let y = attribute(text, "y").expect("y");
        let tag = text.split('>').next().unwrap_or_default();
        let has_class = |class: &str| tag.split(['"', ' ']).any(|word| word == class);
        let fonts = [("title", Font::TITLE), ("heading", Font::PANEL_TITLE), ("small", Font::LABEL)];
        let wide =
            fonts.iter().find(|(class, _)| has_class(class)).map_or(Font::PLAIN, |(_, font)| *font).width(&shown);
        let left = if has_class("end") {
            x - wide
        } else if has_class("mid") {
            x - wide / 2.0
        } else {
            x
        };

        assert!(left >= -1.0 && left + wide <= width + 1.0, "{shown} at {left} of {width}");
        assert!(y >= 8.0 && y <= height, "{shown} at {y} of {height}");
        for (other, end, line) in &labels {
            assert!((line - y).abs() > 9.0 || left >= *end || left + wide <= *other, "{shown} overlaps");
        }
        labels.push((left, left + wide, y));
    }

    for place in svg.split("translate(").skip(1) {
        let (x, y) = place.split(')').next().and_then(|p| p.split_once(' ')).expect("a place");
        let x: f64 = x.parse().expect("a number");
        let y: f64 = y.parse().expect("a number");
        assert!((0.0..=width).contains(&x) && (0.0..=height).contains(&y), "{x} {y}");
    }

    for data in svg.split(" d=\"M").skip(1).map(|rest| rest.split('"').next().unwrap_or_default()) {
        for number in data.split(|c: char| !(c.is_ascii_digit() || c == '.' || c == '-')).filter(|n| !n.is_empty()) {
            let number: f64 = number.parse().unwrap_or(0.0);
            assert!((-20.0..=width.max(height)).contains(&number), "{data}");
        }
    }
    assert!(!svg.contains("NaN") && !svg.contains("inf"), "{svg}");
}

fn chart(points: &[(f64, f64)], bounds: &[(f64, f64)], is_chosen: bool) -> PanelChart {
    let x = if is_chosen {
        ChartAxis::chosen("agents", AxisUnit::Whole)
    } else {
        ChartAxis::new("agents", number::significant)
    };
    let y = ChartAxis { shown: number::significant, ..ChartAxis::time("seconds") };

    let mark = |&(x, y): &(f64, f64)| ChartMark {
        x,
        y,
        interval: Some((y * 0.5, y * 9.0)),
        title: "<&>".to_owned(),
        is_pale: true,
        ..ChartMark::default()
    };
    let series = |style: usize| {
        ChartLine::series(format!("style {style}"), style, Stroke::Solid, points.iter().map(mark).collect())
    };
    let mut lines: Vec<ChartLine> = (0..30).map(series).collect();
    lines.push(ChartLine::new("law", Stroke::Dashed, bounds.to_vec()));

    let title = "a \"b\" of a team that has a very long name, longer than there is room for in any picture".to_owned();
    ChartPanel { title, subtitle: "c".to_owned(), x, y, lines, ..ChartPanel::default() }.alone()
}

#[test]
fn charts_stay_in_their_frame_without_overlapping_labels() {
    let curve =
        |n: u32, scale: f64| -> Vec<(f64, f64)> { (1..=n).map(|n| (f64::from(n), scale / f64::from(n))).collect() };
    for scale in [1e-9, 0.03, 1.0, 59.0, 3_599.0, 1e6, 1e15] {
        for (n, is_narrow) in [1, 2, 12, 13, 31, 64, 1_000].into_iter().zip([true, false].into_iter().cycle()) {
            for is_chosen in [true, false] {
                let bound = [(1.0, scale), (f64::from(n), 40.0 * scale)];
                assert_in_frame(&chart(&curve(n, scale), &bound, is_chosen).draw(is_narrow, true).expect("marks"));
            }
        }
    }

    for odd in
        [vec![(-3.0, 0.0), (1e9, 0.0)], vec![(0.0, 1.0), (0.001, f64::NAN)], vec![(5.0, f64::INFINITY), (6.0, 1.0)]]
    {
        let chart = chart(&odd, &[(f64::NAN, 1.0), (0.0, f64::INFINITY)], true);
        for is_narrow in [true, false] {
            assert_in_frame(&chart.draw(is_narrow, true).expect("marks"));
        }
    }
    assert!(chart(&[(1.0, f64::NAN)], &[], true).to_svg(true).is_none());
}

fn draw(marks: Vec<ChartMark>) -> String {
    let lines = vec![ChartLine::series("", 0, Stroke::Dots, marks)];
    ChartPanel { lines, ..ChartPanel::default() }.alone().to_svg(true).expect("marks")
}

#[test]
fn labels_of_close_marks_go_to_the_side_that_has_room() {
    let at = |x: f64| ChartMark { x, y: 1.0, label: "best".to_owned(), is_pale: true, ..ChartMark::default() };

    let svg = draw(vec![at(1.0), at(2.0), at(2.01), at(3.0)]);

    assert_in_frame(&svg);
    assert_eq!(svg.matches(">best<").count(), 4);
}

#[test]
fn label_of_a_ring_moves_past_other_lines_and_gets_a_pointer() {
    let level = |y: f64| ChartLine::new("", Stroke::Thin, vec![(0.0, y), (10.0, y)]);
    let mut mark = ChartMark::at((5.0, 100.0));
    mark.ring("use 5".to_owned());
    let lines = vec![level(107.0), level(100.0), level(91.0), ChartLine::series("", 0, Stroke::Dots, vec![mark])];

    let svg = ChartPanel { lines, ..ChartPanel::default() }.alone().to_svg(true).expect("marks");

    assert_in_frame(&svg);
    assert!(svg.contains("<text class=\"mid small\"") && svg.contains("class=\"pointer\""), "{svg}");
}

#[test]
fn the_y_axis_covers_the_whole_interval_only_for_a_circled_mark() {
    let mark = |is_ringed| ChartMark { y: 10.0, interval: Some((4.0, 35.0)), is_ringed, ..ChartMark::default() };
    assert_eq!([true, false].map(|is_ringed| draw(vec![mark(is_ringed)]).contains(">30<")), [true, false]);
}
