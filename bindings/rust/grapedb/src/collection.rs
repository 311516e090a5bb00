//! Collections: the methods that read and write points.

use std::borrow::Cow;
use std::sync::Arc;

use serde_json::Value;

use crate::call::{Call, Read, SearchMany};
use crate::handle::Handle;
use crate::ids::{Ids, PointId, Selection};
use crate::message::{Json, Members, Strings};
use crate::options::{AnyVectorParams, OrderBy};
use crate::query::{Queries, Query};
use crate::reply::grape::fb;
use crate::requests::*;
use crate::results::{
    self, Changes, FacetValue, Group, Hit, Numbers, OrderedPoint, Page, Pair, Point, Written,
    written,
};
use crate::vectors::{Columns, PointVectors, Vectors};

/// A collection of points. [`Database::create_collection`](crate::Database::create_collection),
/// [`Database::collection`](crate::Database::collection) and
/// [`Transaction::collection`](crate::Transaction::collection) return it.
///
/// Any number of threads can use a collection at the same time, except within a transaction.
/// It borrows the database, unless it comes from [`into_owned`](Self::into_owned).
///
/// Methods return a [`Call`], whose methods set options before `run()` or `.await` sends it. Methods
/// that change points take them as the first argument: an id, a list of ids, or a filter.
#[derive(Clone, Debug)]
pub struct Collection<'c> {
    pub(crate) db: Cow<'c, Arc<Handle>>,
    pub(crate) name: String,
    pub(crate) transaction: Option<u64>,
}

/// A collection that borrows nothing; see [`Collection::into_owned`].
pub type OwnedCollection = Collection<'static>;

impl<'c> Collection<'c> {
    /// The name of the collection, or an alias.
    pub fn name(&self) -> &str {
        &self.name
    }

    /// Returns the same collection without its borrow, so that it can be stored in a struct or move
    /// into a thread or task. Its calls, futures, iterators and streams borrow nothing either.
    ///
    /// ```
    /// # fn main() -> grapedb::Result<()> {
    /// # let db = grapedb::Database::open_in_memory()?;
    /// let words = db.create_collection("words").vectors(2).run()?.into_owned();
    /// let counter = std::thread::spawn(move || words.count().run());
    /// assert_eq!(counter.join().unwrap()?, 0);
    /// # Ok(()) }
    /// ```
    ///
    /// It keeps the database open after the [`Database`](crate::Database) was dropped, and the last
    /// owner closes it. After [`close`](crate::Database::close), calls fail with
    /// [`ErrorKind::Closed`](crate::ErrorKind::Closed). If an embedder of the database owns the
    /// collection, only `close` closes it.
    ///
    /// The collection of a transaction does not keep that alive: after its end, calls fail.
    pub fn into_owned(self) -> OwnedCollection {
        let Self { db, name, transaction } = self;
        Collection { db: Cow::Owned(db.into_owned()), name, transaction }
    }

    pub(crate) fn send<R: Members, T>(
        &self,
        operation: &'static str,
        request: R,
        read: fn(Collection<'c>, Value) -> T,
    ) -> Call<'c, R, T> {
        Call::new(self.clone(), operation, request, Read::Json(read))
    }

    fn read<R: Members, T>(
        &self,
        operation: &'static str,
        request: R,
        read: fn(fb::Reply<'_>) -> T,
    ) -> Call<'c, R, T> {
        Call::new(self.clone(), operation, request, Read::Points(read))
    }

    // --- writing points ---

    /// Inserts points, with one id and one vector for each. Points with the same ids are replaced,
    /// with their vectors and payloads.
    ///
    /// ```
    /// # fn main() -> grapedb::Result<()> {
    /// use grapedb::Matrix;
    /// use serde_json::json;
    ///
    /// # let db = grapedb::Database::open_in_memory()?;
    /// # let words = db.create_collection("words").vectors(2).run()?;
    /// words.upsert([4, 5], [[1.0, 0.0], [0.0, 1.0]])
    ///     .payloads([json!({"word": "fir"}), json!({"word": "yew"})])
    ///     .run()?;
    ///
    /// // Large arrays are not copied.
    /// let ids: Vec<u64> = (0..1000).collect();
    /// let numbers = vec![0.5; 2000];
    /// words.upsert(&ids, Matrix::new(&numbers, 2)).run()?;
    /// # Ok(()) }
    /// ```
    ///
    /// For named vectors, pass `[("image", Vectors::from(images)), ("text", Vectors::from(texts))]`.
    pub fn upsert<'a>(
        &self,
        ids: impl Into<Ids<'a>>,
        vectors: impl Into<Vectors<'a>>,
    ) -> Call<'c, UpsertPoints<'a>, Written> {
        let (ids, vectors) = (ids.into(), vectors.into());
        let columns = Columns { ids, vectors, payloads: None, if_versions: None };
        let request = UpsertPoints { batch: Some(columns), ..Default::default() };
        self.send("upsert_points", request, written)
    }

    /// Replaces vectors of existing points. Their payloads and other vectors stay as they are.
    pub fn update_vectors<'a>(
        &self,
        ids: impl Into<Ids<'a>>,
        vectors: impl Into<Vectors<'a>>,
    ) -> Call<'c, UpdateVectors<'a>, Written> {
        let points = PointVectors { ids: ids.into(), vectors: vectors.into() };
        self.send("update_vectors", UpdateVectors::new(points), written)
    }

    /// Deletes points by id or by filter. Ids that do not exist are ignored. An empty filter,
    /// `Filter::json(json!({}))`, deletes all points.
    pub fn delete<'a>(
        &self,
        points: impl Into<Selection<'a>>,
    ) -> Call<'c, DeletePoints<'a>, Written> {
        let Selection { ids: points, filter } = points.into();
        self.send("delete_points", DeletePoints { points, filter, if_version: None }, written)
    }

    /// Deletes the vectors with these names. `""` is the unnamed vector.
    pub fn delete_vectors<'a>(
        &self,
        points: impl Into<Selection<'a>>,
        names: impl Into<Strings>,
    ) -> Call<'c, DeleteVectors<'a>, Written> {
        let Selection { ids: points, filter } = points.into();
        let request = DeleteVectors { points, filter, ..DeleteVectors::new(names) };
        self.send("delete_vectors", request, written)
    }

    // --- changing payloads ---

    /// Sets keys in the payloads of points. Other keys stay as they are, and a key with the value null
    /// is removed. With [`key`](Call::key), sets them in the object at this path.
    ///
    /// NaN and infinity are refused, unless `json!` has already turned them into null. Use
    /// [`try_json!`](crate::try_json) for computed numbers.
    pub fn set_payload<'a>(
        &self,
        points: impl Into<Selection<'a>>,
        payload: impl Into<Json>,
    ) -> Call<'c, SetPayload<'a>, Written> {
        let Selection { ids: points, filter } = points.into();
        let request = SetPayload { points, filter, ..SetPayload::new(payload.into().finite()) };
        self.send("set_payload", request, written)
    }

    /// Replaces the payloads of points.
    pub fn overwrite_payload<'a>(
        &self,
        points: impl Into<Selection<'a>>,
        payload: impl Into<Json>,
    ) -> Call<'c, OverwritePayload<'a>, Written> {
        let Selection { ids: points, filter } = points.into();
        let request = OverwritePayload { points, filter, ..OverwritePayload::new(payload) };
        self.send("overwrite_payload", request, written)
    }

    /// Deletes values from the payloads of points. `keys` are paths, such as "source.page".
    pub fn delete_payload<'a>(
        &self,
        points: impl Into<Selection<'a>>,
        keys: impl Into<Strings>,
    ) -> Call<'c, DeletePayload<'a>, Written> {
        let Selection { ids: points, filter } = points.into();
        let request = DeletePayload { points, filter, ..DeletePayload::new(keys) };
        self.send("delete_payload", request, written)
    }

    /// Deletes the whole payloads of points.
    pub fn clear_payload<'a>(
        &self,
        points: impl Into<Selection<'a>>,
    ) -> Call<'c, ClearPayload<'a>, Written> {
        let Selection { ids: points, filter } = points.into();
        self.send("clear_payload", ClearPayload { points, filter, if_version: None }, written)
    }

    // --- reading points ---

    /// Returns one point, or None if it does not exist.
    pub fn get(&self, id: impl Into<PointId>) -> Call<'c, GetPoints<'static>, Option<Point>> {
        self.read("get_points", GetPoints::new(id.into()), |reply| results::get(reply).pop())
    }

    /// Returns points in the order of `ids`. Ids that do not exist are left out.
    pub fn get_many<'a>(&self, ids: impl Into<Ids<'a>>) -> Call<'c, GetPoints<'a>, Vec<Point>> {
        self.read("get_points", GetPoints::new(ids), results::get)
    }

    /// Returns an iterator over all points, sorted by id.
    ///
    /// ```
    /// # fn main() -> grapedb::Result<()> {
    /// # let db = grapedb::Database::open_in_memory()?;
    /// # let words = db.create_collection("words").vectors(2).run()?;
    /// for point in words.scroll().filter(grapedb::Field::new("rank").ge(3)) {
    ///     println!("{}", point?.id);
    /// }
    /// # Ok(()) }
    /// ```
    ///
    /// It reads 1000 points at a time. Points that are written meanwhile may be included; to see one
    /// state of the collection, scroll in a transaction. `limit` is the maximum number of points, and
    /// `offset` the first id to return.
    ///
    /// `run()` and `.await` return a single page with up to `limit` points, and the `offset` of the
    /// next one. With the feature `stream`, `stream()` returns all points asynchronously.
    pub fn scroll(&self) -> Call<'c, ScrollPoints, Page> {
        self.read("scroll_points", ScrollPoints::default(), results::page)
    }

    /// Returns points in the order of a payload field, which needs an index of the type "integer",
    /// "float" or "datetime".
    ///
    /// Points without a value are left out, and a point with several values appears once for each. To
    /// get the next points, use the last `order_value` in [`OrderBy::start_from`]; points with this
    /// value are then returned again.
    pub fn scroll_by(
        &self,
        order: impl Into<OrderBy>,
    ) -> Call<'c, ScrollPoints, Vec<OrderedPoint>> {
        let request = ScrollPoints { order_by: Some(order.into()), ..Default::default() };
        self.read("scroll_points", request, results::ordered)
    }

    /// Counts the points that match the filter, or all points.
    pub fn count(&self) -> Call<'c, CountPoints, u64> {
        self.send("count_points", CountPoints::default(), |_, result| {
            result["count"].as_u64().unwrap_or_default()
        })
    }

    /// Counts the points that have each value of a payload field. The most frequent values come
    /// first.
    pub fn facet(&self, key: impl Into<String>) -> Call<'c, FacetPoints, Vec<FacetValue>> {
        self.send("facet", FacetPoints::new(key), results::facet)
    }

    /// Returns the minimum, maximum and sum of the numbers or dates in a payload field, and with an
    /// `interval` a histogram.
    pub fn facet_numbers(&self, key: impl Into<String>) -> Call<'c, FacetNumbers, Numbers> {
        self.send("facet_numbers", FacetNumbers::new(key), results::numbers)
    }

    /// Returns the next commits from the change feed, which `change_feed_commits` enables. Does not
    /// wait for new ones, and fails with `NotFound` if the next commit is no longer kept. See
    /// docs/changes.md.
    pub fn changes(&self) -> Call<'c, GetChanges, Changes> {
        self.send("get_changes", GetChanges::default(), results::changes)
    }

    // --- searching ---

    /// Finds the points whose vectors are nearest to the query, nearest first.
    ///
    /// ```
    /// # fn main() -> grapedb::Result<()> {
    /// # let db = grapedb::Database::open_in_memory()?;
    /// # let words = db.create_collection("words").vectors(2).run()?;
    /// for hit in words.search([0.9, 0.1]).limit(2).run()? {
    ///     println!("{} {} {}", hit.id, hit.score, hit.payload["word"]);
    /// }
    /// # Ok(()) }
    /// ```
    ///
    /// The query is a vector, the id of a point, a text with its model, or another [`Query`].
    /// Searches in collections with more than 10,000 vectors are approximate, unless `params` has
    /// `exact`. docs/search.md explains all kinds of searches.
    pub fn search<'a>(&self, query: impl Into<Query<'a>>) -> Call<'c, QueryPoints<'a>, Vec<Hit>> {
        let request = search_request(Some(query.into()));
        Call::new(self.clone(), "query_points", request, Read::Search(results::search))
    }

    /// Runs a search for each query: vectors, ids, or other queries. The options are those of
    /// [`search`](Self::search).
    pub fn search_many<'a>(
        &self,
        queries: impl Into<Queries<'a>>,
    ) -> Call<'c, SearchMany<'a>, Vec<Vec<Hit>>> {
        let request = SearchMany { queries: queries.into(), search: search_request(None) };
        self.read("query_batch_points", request, results::search_many)
    }

    /// Finds the nearest points and groups them by the values of a payload field, for example the
    /// passages of a document. The group with the best point comes first. `limit` is the maximum
    /// number of groups.
    pub fn search_groups<'a>(
        &self,
        query: impl Into<Query<'a>>,
        by: impl Into<String>,
    ) -> Call<'c, QueryGroups<'a>, Vec<Group>> {
        let (query, payload) = (Some(query.into()), Some(true.into()));
        let request = QueryGroups { query, with_payload: payload, ..QueryGroups::new(by) };
        self.read("query_points_groups", request, results::groups)
    }

    /// Finds pairs of similar points, sorted by their first id and then by score: duplicates with a
    /// `threshold`, the nearest of each point with a `limit`, or a join with the collection `other`.
    ///
    /// A `for` loop over the call reads all pairs, a page at a time. `run()` and `.await` return a
    /// single page, and the `offset` of the next one.
    pub fn pairs(&self) -> Call<'c, FindPairs, crate::PairPage> {
        self.send("find_pairs", FindPairs::default(), crate::pairs::page)
    }

    /// Chooses points at random, and finds for each of them the nearest others among them. This shows
    /// the structure of a collection, for example for clustering.
    pub fn nearest_pairs(&self) -> Call<'c, SearchMatrix, Vec<Pair>> {
        self.send("search_matrix_pairs", SearchMatrix::default(), results::pairs)
    }

    /// Shows how a filter, and a search with it, would be executed, without running them. With a
    /// `query`, runs the search and returns what each of its stages found, and how long it took.
    /// docs/requests.md describes the result.
    pub fn explain<'a>(&self) -> Call<'c, ExplainQuery<'a>, Value> {
        self.send("explain", ExplainQuery::default(), |_, result| result)
    }

    // --- settings ---

    /// Returns the settings and the state of the collection.
    pub fn info(&self) -> Call<'c, (), Value> {
        self.send("get_collection", (), |_, result| result)
    }

    /// Changes settings of the collection. Those that are not given stay as they are.
    pub fn update(&self) -> Call<'c, UpdateCollection, ()> {
        self.send("update_collection", UpdateCollection::default(), |_, _| ())
    }

    /// Returns the aliases of the collection with its name.
    pub fn aliases(&self) -> Call<'c, (), Vec<(String, String)>> {
        self.send("get_collection_aliases", (), |_, result| {
            let text = |value: &Value| value.as_str().unwrap_or_default().to_owned();
            let aliases = result["aliases"].as_array().into_iter().flatten();
            aliases
                .map(|each| (text(&each["alias_name"]), text(&each["collection_name"])))
                .collect()
        })
    }

    /// Adds a vector to the collection. Points do not have it before [`update_vectors`] or [`upsert`].
    /// Does nothing if the collection has this vector already.
    ///
    /// ```
    /// # fn main() -> grapedb::Result<()> {
    /// use grapedb::{Distance, VectorParams};
    ///
    /// # let db = grapedb::Database::open_in_memory()?;
    /// # let words = db.create_collection("words").vectors([("text", VectorParams::new(2, Distance::Dot))]).run()?;
    /// words.create_vector("image", VectorParams::new(512, Distance::Cosine)).run()?;
    /// # Ok(()) }
    /// ```
    ///
    /// [`update_vectors`]: Self::update_vectors
    /// [`upsert`]: Self::upsert
    pub fn create_vector(
        &self,
        name: impl Into<String>,
        params: impl Into<AnyVectorParams>,
    ) -> Call<'c, CreateVectorName, ()> {
        let (dense, sparse) = match params.into() {
            AnyVectorParams::Dense(params) => (Some(params), None),
            AnyVectorParams::Sparse(params) => (None, Some(params)),
        };
        let request = CreateVectorName { dense, sparse, ..CreateVectorName::new(name) };
        self.send("create_vector_name", request, |_, _| ())
    }

    /// Deletes a vector from the collection and all its points. It is not an error if there is none.
    pub fn delete_vector(&self, name: impl Into<String>) -> Call<'c, DeleteVectorName, ()> {
        self.send("delete_vector_name", DeleteVectorName::new(name), |_, _| ())
    }

    /// Creates an index of a payload field, which makes filters on this field faster. An index of the
    /// same field with other settings is replaced.
    ///
    /// ```
    /// # fn main() -> grapedb::Result<()> {
    /// use grapedb::FieldType;
    ///
    /// # let db = grapedb::Database::open_in_memory()?;
    /// # let words = db.create_collection("words").vectors(2).run()?;
    /// words.create_index("rank", FieldType::Integer).run()?;
    /// // docs/filters.md describes the settings of text indexes.
    /// words.create_index("word", serde_json::json!({"type": "text", "tokenizer": "prefix"})).run()?;
    /// # Ok(()) }
    /// ```
    pub fn create_index(
        &self,
        key: impl Into<String>,
        schema: impl Into<Json>,
    ) -> Call<'c, CreateFieldIndex, ()> {
        self.send("create_field_index", CreateFieldIndex::new(key, schema), |_, _| ())
    }

    /// Deletes the index of a payload field. It is not an error if there is none.
    pub fn delete_index(&self, key: impl Into<String>) -> Call<'c, DeleteFieldIndex, ()> {
        self.send("delete_field_index", DeleteFieldIndex::new(key), |_, _| ())
    }

    /// Builds the graphs for approximate searches now, instead of in the background.
    pub fn optimize(&self) -> Call<'c, (), ()> {
        self.send("optimize", (), |_, _| ())
    }
}

/// Searches return payloads unless the caller chooses otherwise.
fn search_request(query: Option<Query<'_>>) -> QueryPoints<'_> {
    QueryPoints { query, with_payload: Some(true.into()), ..Default::default() }
}

impl<T> Call<'_, UpsertPoints<'_>, T> {
    /// One payload for each point: a `serde_json::Value`, a map, or a struct that implements serde's
    /// `Serialize`. `None` stands for no payload.
    pub fn payloads<P: Into<Json>>(mut self, payloads: impl IntoIterator<Item = P>) -> Self {
        let payloads = payloads.into_iter().map(Into::into).collect();
        if let Some(batch) = &mut self.request.batch {
            batch.payloads = Some(payloads);
        }
        self
    }

    /// For each point the version that it must have, or None. 0: the point must not exist. If one
    /// differs, nothing is written.
    pub fn if_versions(mut self, versions: impl IntoIterator<Item = Option<u64>>) -> Self {
        let versions: Vec<_> = versions.into_iter().collect();
        if let Some(batch) = &mut self.request.batch {
            batch.if_versions = Some(versions.into());
        }
        self
    }
}
