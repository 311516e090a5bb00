//! Reads pairs of similar points page by page.

use serde_json::Value;

use crate::call::Call;
use crate::collection::Collection;
use crate::error::Result;
use crate::ids::PointId;
use crate::requests::FindPairs;
use crate::results::{Pair, json_id};

/// The pairs of some points; see [`Collection::pairs`].
#[derive(Clone, Debug, PartialEq)]
pub struct PairPage {
    /// The pairs. There may be none, although more pages follow.
    pub pairs: Vec<Pair>,
    /// The `offset` of the next page, unless this is the last one.
    pub next: Option<PointId>,
}

pub(crate) fn page(_: Collection<'_>, result: Value) -> PairPage {
    let column = |name| result[name].as_array().into_iter().flatten();
    let rows = column("a").zip(column("b")).zip(column("scores"));
    let pairs = rows.map(|((a, b), score)| Pair {
        a: json_id(a),
        b: json_id(b),
        score: score.as_f64().unwrap_or_default() as f32,
    });
    let next = &result["next_page_offset"];
    PairPage { pairs: pairs.collect(), next: (!next.is_null()).then(|| json_id(next)) }
}

impl<'c> IntoIterator for Call<'c, FindPairs, PairPage> {
    type Item = Result<Pair>;
    type IntoIter = PairIter<'c>;

    fn into_iter(self) -> PairIter<'c> {
        PairIter { pairs: Vec::new().into_iter(), call: Some(self) }
    }
}

/// An iterator over pairs of similar points; see [`Collection::pairs`]. It ends after an error.
#[derive(Debug)]
pub struct PairIter<'c> {
    pairs: std::vec::IntoIter<Pair>,
    call: Option<Call<'c, FindPairs, PairPage>>, // for the next page
}

impl Iterator for PairIter<'_> {
    type Item = Result<Pair>;

    fn next(&mut self) -> Option<Result<Pair>> {
        loop {
            if let Some(pair) = self.pairs.next() {
                return Some(Ok(pair));
            }
            let mut call = self.call.take()?;
            let page = match call.run() {
                Ok(page) => page,
                Err(error) => return Some(Err(error)),
            };
            self.pairs = page.pairs.into_iter();
            call.request.offset = page.next;
            self.call = call.request.offset.is_some().then_some(call);
        }
    }
}
