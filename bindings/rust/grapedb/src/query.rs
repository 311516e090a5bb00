//! What to search for.

use crate::detach::detach;
use crate::ids::PointId;
use crate::message::{Encode, Json, Message};
use crate::options::OrderBy;
use crate::vectors::{Row, Vector, Vectors};

/// What to search for: a vector, the id of a point that has this vector, or one of the other kinds
/// of queries, which docs/search.md explains.
///
/// ```
/// use grapedb::Query;
///
/// let near: Query = [0.9, 0.2].into();
/// let like_point_7: Query = 7.into();
/// let liked = Query::recommend([1, 2]).unlike([3]);
/// let words = Query::text("red chair");
/// ```
#[derive(Clone, Debug)]
pub struct Query<'a>(pub(crate) Part<'a>);

#[derive(Clone, Debug)]
pub(crate) enum Part<'a> {
    Id(PointId),
    Vector(Vector<'a>),
    Json(Json),
    List(Vec<Query<'a>>),
    Object(Vec<(&'static str, Query<'a>)>),
}

detach!(Query, |query| Query(match query.0 {
    Part::Id(id) => Part::Id(id),
    Part::Vector(vector) => Part::Vector(vector.detach()),
    Part::Json(json) => Part::Json(json),
    Part::List(parts) => Part::List(parts.detach()),
    Part::Object(members) => Part::Object(members.detach()),
}));

/// How [`Query::recommend`] compares points with several examples.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Strategy {
    /// With the average of the examples.
    AverageVector,
    /// With the nearest example.
    BestScore,
    /// With all examples; their scores are added.
    SumScores,
}

/// How [`Query::fusion`] combines the results of several searches.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Fusion {
    /// By their positions: reciprocal rank fusion.
    Rrf,
    /// By their scores, scaled by the standard deviation.
    Dbsf,
}

fn list<'a, Q: Into<Query<'a>>>(items: impl IntoIterator<Item = Q>) -> Query<'a> {
    Query(Part::List(items.into_iter().map(Into::into).collect()))
}

fn object<'a, const N: usize>(members: [(&'static str, Query<'a>); N]) -> Query<'a> {
    Query(Part::Object(members.into()))
}

/// Pairs of a positive and a negative example.
fn pairs<'a, P: Into<Query<'a>>, N: Into<Query<'a>>>(
    context: impl IntoIterator<Item = (P, N)>,
) -> Query<'a> {
    list(context.into_iter().map(|(positive, negative)| {
        object([("positive", positive.into()), ("negative", negative.into())])
    }))
}

impl<'a> Query<'a> {
    /// All points, sorted by id.
    pub fn all() -> Self {
        Self::json(())
    }

    /// Any query in its JSON form, as docs/requests.md describes it.
    pub fn json(query: impl Into<Json>) -> Self {
        Self(Part::Json(query.into()))
    }

    /// The points nearest to a vector or a point that also differ from each other. `diversity` is
    /// between 0 and 1. `candidates` is the number of nearest points to choose from.
    pub fn diverse(nearest: impl Into<Query<'a>>, diversity: f64, candidates: u64) -> Self {
        let mmr = object([
            ("diversity", Self::json(diversity)),
            ("candidates_limit", Self::json(candidates)),
        ]);
        object([("nearest", nearest.into()), ("mmr", mmr)])
    }

    /// Points like the examples: vectors, or ids of points.
    pub fn recommend<Q: Into<Query<'a>>>(examples: impl IntoIterator<Item = Q>) -> Recommend<'a> {
        Recommend {
            positive: list(examples),
            negative: list::<Query>([]),
            strategy: Strategy::AverageVector,
        }
    }

    /// The points nearest to a target, preferring those that are nearer to the first example of each
    /// pair than to the second.
    pub fn discover<P: Into<Query<'a>>, N: Into<Query<'a>>>(
        target: impl Into<Query<'a>>,
        context: impl IntoIterator<Item = (P, N)>,
    ) -> Self {
        object([("discover", object([("target", target.into()), ("context", pairs(context))]))])
    }

    /// Points that are nearer to the first example of each pair than to the second.
    pub fn context<P: Into<Query<'a>>, N: Into<Query<'a>>>(
        context: impl IntoIterator<Item = (P, N)>,
    ) -> Self {
        object([("context", pairs(context))])
    }

    /// The points nearest to a target that is moved towards examples with a high score. `weights`
    /// are `a`, `b` and `c` of the strategy `naive` in docs/search.md.
    pub fn feedback<Q: Into<Query<'a>>>(
        target: impl Into<Query<'a>>,
        examples: impl IntoIterator<Item = (Q, f64)>,
        weights: [f64; 3],
    ) -> Self {
        let feedback = list(examples.into_iter().map(|(example, score)| {
            object([("example", example.into()), ("score", Self::json(score))])
        }));
        let [a, b, c] = weights.map(Self::json);
        let strategy = object([("naive", object([("a", a), ("b", b), ("c", c)]))]);
        let body = [("target", target.into()), ("feedback", feedback), ("strategy", strategy)];
        object([("relevance_feedback", object(body))])
    }

    /// Ranks points by the words in the payload field `using`, which needs an index of the type
    /// "text".
    pub fn text(words: impl Into<String>) -> Self {
        object([("text", Self::json(words.into()))])
    }

    /// Ranks points by the meaning of a question, with a bonus for names and other rare words.
    /// `meaning` is the vector of the question, or its text with a model.
    pub fn ask(question: impl Into<String>, meaning: impl Into<Query<'a>>) -> Self {
        object([(
            "ask",
            object([("text", Self::json(question.into())), ("vector", meaning.into())]),
        )])
    }

    /// Sorts points by a payload field, which needs an index.
    pub fn order_by(order: impl Into<OrderBy>) -> Self {
        let order = order.into();
        object([("order_by", Self::json(order.to_json()))])
    }

    /// Combines the results of the prefetches.
    pub fn fusion(fusion: Fusion) -> Self {
        let name = match fusion {
            Fusion::Rrf => "rrf",
            Fusion::Dbsf => "dbsf",
        };
        object([("fusion", Self::json(name))])
    }

    /// Combines the results of the prefetches by their positions, with a constant and a weight for
    /// each prefetch.
    pub fn rrf(k: u64, weights: impl Into<Vec<f64>>) -> Self {
        object([("rrf", object([("k", Self::json(k)), ("weights", Self::json(weights.into()))]))])
    }

    /// Computes scores from those of the prefetches and from payloads. docs/formulas.md describes
    /// the expressions.
    pub fn formula(expression: impl Into<Json>) -> Self {
        object([("formula", Self::json(expression))])
    }

    /// Points chosen at random.
    pub fn sample() -> Self {
        object([("sample", Self::json("random"))])
    }
}

/// The query that [`Query::recommend`] returns.
#[derive(Clone, Debug)]
pub struct Recommend<'a> {
    positive: Query<'a>,
    negative: Query<'a>,
    strategy: Strategy,
}

impl<'a> Recommend<'a> {
    /// Adds examples that the points must not be like.
    pub fn unlike<Q: Into<Query<'a>>>(mut self, examples: impl IntoIterator<Item = Q>) -> Self {
        self.negative = list(examples);
        self
    }

    /// How to compare points with several examples. Default: with their average.
    pub fn strategy(mut self, strategy: Strategy) -> Self {
        self.strategy = strategy;
        self
    }
}

impl<'a> From<Recommend<'a>> for Query<'a> {
    fn from(query: Recommend<'a>) -> Self {
        let strategy = match query.strategy {
            Strategy::AverageVector => "average_vector",
            Strategy::BestScore => "best_score",
            Strategy::SumScores => "sum_scores",
        };
        let body = [
            ("positive", query.positive),
            ("negative", query.negative),
            ("strategy", Self::json(strategy)),
        ];
        object([("recommend", object(body))])
    }
}

impl Encode for Query<'_> {
    fn encode(&self, out: &mut Message) {
        match &self.0 {
            Part::Id(id) => id.encode(out),
            Part::Vector(vector) => vector.encode(out),
            Part::Json(json) => json.encode(out),
            Part::List(parts) => parts.encode(out),
            Part::Object(members) => out.object(|out| {
                members.iter().for_each(|(name, value)| out.member(name, value));
            }),
        }
    }
}

impl<'a, V: Into<Vector<'a>>> From<V> for Query<'a> {
    fn from(vector: V) -> Self {
        Self(Part::Vector(vector.into()))
    }
}

macro_rules! from_ids {
    ($($type:ty),*) => {
        $(impl From<$type> for Query<'_> {
            fn from(id: $type) -> Self {
                Self(Part::Id(id.into()))
            }
        })*
    };
}
from_ids!(u64, &str, String, PointId);

/// Several queries: a list of any queries, or vectors.
#[derive(Clone, Debug)]
pub struct Queries<'a>(Batch<'a>);

#[derive(Clone, Debug)]
enum Batch<'a> {
    List(Vec<Query<'a>>),
    Vectors(Vectors<'a>),
}

detach!(Queries, |queries| Queries(match queries.0 {
    Batch::List(queries) => Batch::List(queries.detach()),
    Batch::Vectors(vectors) => Batch::Vectors(vectors.detach()),
}));

impl Queries<'_> {
    pub(crate) fn len(&self) -> usize {
        match &self.0 {
            Batch::List(queries) => queries.len(),
            Batch::Vectors(vectors) => vectors.len(),
        }
    }
}

/// One of several queries.
pub(crate) struct OneQuery<'a>(pub &'a Queries<'a>, pub usize);

impl Encode for OneQuery<'_> {
    fn encode(&self, out: &mut Message) {
        match &self.0.0 {
            Batch::List(queries) => queries[self.1].encode(out),
            Batch::Vectors(vectors) => Row(vectors, self.1).encode(out),
        }
    }
}

impl<'a, V: Into<Vectors<'a>>> From<V> for Queries<'a> {
    fn from(vectors: V) -> Self {
        Self(Batch::Vectors(vectors.into()))
    }
}

macro_rules! from_lists {
    ($($type:ty),*) => {
        $(impl<'a> From<Vec<$type>> for Queries<'a> {
            fn from(queries: Vec<$type>) -> Self {
                Self(Batch::List(queries.into_iter().map(Into::into).collect()))
            }
        }

        impl<'a, const N: usize> From<[$type; N]> for Queries<'a> {
            fn from(queries: [$type; N]) -> Self {
                Self(Batch::List(queries.map(Into::into).into()))
            }
        })*
    };
}
from_lists!(Query<'a>, u64, PointId);
