//! Runs the calls of the cases with the methods of the crate.

use std::collections::HashMap;
use std::path::{Path, PathBuf};

use grapedb::*;
use serde_json::{Value, json};

use crate::call;
use crate::copies;
use crate::executor::block_on;
use crate::filters::filter;
use crate::queries::{lookup_from, prefetches, query, search_params};
use crate::values::*;

/// Why a call has no result.
pub enum Failure {
    Error(Error),
    /// The types of the methods do not allow the call, for this reason.
    Prevented(&'static str),
}

impl From<Error> for Failure {
    fn from(error: Error) -> Self {
        Self::Error(error)
    }
}

/// Calls the methods that set the options which the JSON object contains.
#[macro_export]
macro_rules! set_options {
    ($call:expr, $json:expr, $($name:ident: $convert:expr),* $(,)?) => {{
        let mut call = $call;
        $(if let Some(value) = $json.get(stringify!($name)) {
            call = call.$name($convert(value)?);
        })*
        call
    }};
}

/// Runs a call in the way that the case chooses.
macro_rules! run {
    ($self:expr, $call:expr) => {{
        let call = $call;
        if $self.is_async { block_on(call)? } else { call.run()? }
    }};
}

/// Runs a call with the write options of the step.
macro_rules! write {
    ($self:expr, $step:expr, $call:expr) => {
        run!($self, $crate::set_options!($call, $step["options"], durability: durability, idempotency_key: text))
    };
}

/// The databases and transactions of a case.
pub struct Calls {
    folder: PathBuf,
    is_async: bool,
    /// Null if it was closed. The cases are not known at compile time, so the runner must check
    /// itself that nothing uses a closed database.
    databases: Vec<*mut Database>,
    transactions: HashMap<String, Transaction<'static>>,
    /// Commits with an idempotency key, which can be repeated.
    commits: HashMap<String, Call<'static, CommitTransaction, u64>>,
}

impl Drop for Calls {
    fn drop(&mut self) {
        self.transactions.clear();
        self.commits.clear();
        for db in self.databases.drain(..).filter(|db| !db.is_null()) {
            // SAFETY: it was leaked by open(), and nothing uses it any more.
            drop(unsafe { Box::from_raw(db) });
        }
    }
}

impl Calls {
    pub fn new(folder: &Path, is_async: bool) -> Self {
        let folder = folder.to_owned();
        let (databases, transactions, commits) = Default::default();
        let mut calls = Self { folder, is_async, databases, transactions, commits };
        assert!(calls.open(&Value::Null).is_ok());
        calls
    }

    fn open(&mut self, arguments: &Value) -> Converted<Value> {
        let options = Options {
            create: arguments["create"] != false,
            shared: arguments["shared"] == true,
            read_only: arguments["read_only"] == true,
            memory_bytes_max: arguments["memory_bytes_max"].as_u64().unwrap_or_default(),
            ..Options::default()
        };
        let db = match arguments["path"].as_str() {
            Some(path) => call!(Options::open(options, self.folder.join(path)))?,
            None => match std::env::var("GRAPE_TEST_URL") {
                Ok(url) if arguments.is_null() => call!(Options::open(options, url))?,
                _ => call!(Options::open_in_memory(options))?,
            },
        };
        self.databases.push(Box::into_raw(Box::new(db)));
        Ok(Value::Null)
    }

    fn close(&mut self) -> Converted<Value> {
        let last = self.databases.last_mut().expect("a database");
        let db = std::mem::replace(last, std::ptr::null_mut());
        self.transactions.clear();
        self.commits.clear();
        // SAFETY: it was leaked by open(), and nothing uses it any more.
        let db = *unsafe { Box::from_raw(db) };
        call!(Database::close(db))?;
        Ok(Value::Null)
    }

    fn db(&self) -> Converted<&'static Database> {
        // SAFETY: it is valid until close() or the end of the case.
        unsafe { self.databases.last().expect("a database").as_ref() }.ok_or(Failure::Prevented(
            "close() takes the database, so that nothing can use it any more",
        ))
    }

    fn transaction(&self, step: &Value) -> Converted<&Transaction<'static>> {
        self.transactions.get(&text(&step["transaction"])?).ok_or(TRANSACTION_ENDED)
    }

    fn collection(&self, step: &Value) -> Converted<Collection<'_>> {
        let name = text(&step["arguments"]["collection_name"])?;
        Ok(match step.get("transaction") {
            Some(_) => call!(Transaction::collection(self.transaction(step)?, name)),
            None => call!(Database::collection(self.db()?, name)),
        })
    }

    /// Returns the result in the form of docs/requests.md.
    pub fn run(&mut self, step: &Value) -> Converted<Value> {
        match step["call"].as_str().unwrap_or_default() {
            "open" => self.open(&step["arguments"]),
            "close" => self.close(),
            name if name.ends_with("transaction") || name.contains("savepoint") => {
                self.run_transaction(name, step)
            }
            name => match self.run_database(name, step)? {
                Some(result) => Ok(result),
                None => match self.run_write(name, step)? {
                    Some(result) => Ok(result),
                    None => self.run_read(name, step),
                },
            },
        }
    }

    fn run_transaction(&mut self, name: &str, step: &Value) -> Converted<Value> {
        let arguments = &step["arguments"];
        let key = text(&step["transaction"])?;
        if name == "begin_transaction" {
            let call = call!(Database::transaction(self.db()?));
            let call = set_options!(call, arguments, read_only: boolean, timeout_ms: unsigned);
            let transaction = run!(self, call);
            self.transactions.insert(key, transaction);
            return Ok(Value::Null);
        }
        if name.contains("savepoint") {
            let transaction = self.transaction(step)?;
            let name_of_savepoint = text(&arguments["name"])?;
            if name == "set_savepoint" {
                run!(self, call!(Transaction::set_savepoint(transaction, name_of_savepoint)));
            } else {
                run!(
                    self,
                    call!(Transaction::rollback_to_savepoint(transaction, name_of_savepoint))
                );
            }
            return Ok(Value::Null);
        }
        if let Some(commit) = self.commits.get(&key) {
            return Ok(json!({"commit": commit.run()?})); // with the same idempotency key
        }
        let transaction = self.transactions.remove(&key).ok_or(TRANSACTION_ENDED)?;
        if name == "rollback_transaction" {
            run!(self, call!(Transaction::rollback(transaction)));
            return Ok(Value::Null);
        }
        let commit = call!(Transaction::commit(transaction));
        if let Some(idempotency_key) = step["options"].get("idempotency_key") {
            let commit = commit.idempotency_key(text(idempotency_key)?);
            let result = json!({"commit": commit.run()?});
            self.commits.insert(key, commit);
            return Ok(result);
        }
        Ok(json!({"commit": write!(self, step, commit)}))
    }

    /// Returns None if the call belongs to a collection.
    // long: one case for each call
    fn run_database(&self, name: &str, step: &Value) -> Converted<Option<Value>> {
        let (db, arguments) = (self.db()?, &step["arguments"]);
        let collection = arguments["collection_name"].as_str();
        Ok(Some(match name {
            "backup" => copies::backup(db, &self.folder, arguments)?,
            "restore" => copies::restore(db, &self.folder, arguments)?,
            "request" => run!(self, call!(Database::request(db, arguments))),
            "database_info" => run!(self, call!(Database::info(db))),
            "verify" => run!(self, call!(Database::verify(db))),
            "flush" => json!(run!(self, call!(Database::flush(db)))),
            "optimize" if collection.is_none() => json!(run!(self, call!(Database::optimize(db)))),
            "erase_deleted" => json!(run!(self, call!(Database::erase_deleted(db)))),
            "pause_background" => json!(run!(self, call!(Database::pause_background(db)))),
            "resume_background" => json!(run!(self, call!(Database::resume_background(db)))),
            "create_collection" => {
                let call =
                    call!(Database::create_collection(db, text(&arguments["collection_name"])?));
                let call = match arguments.get("vectors") {
                    Some(params) if params.get("size").is_some() => {
                        call.vectors(vector_params(params)?)
                    }
                    Some(params) => call.vectors(named(params, vector_params)?),
                    None => call,
                };
                let sparse = |json: &Value| named(json, sparse_params);
                write!(
                    self,
                    step,
                    set_options!(call, arguments, sparse_vectors: sparse, metadata: any,
                                                quantization_config: any, ttl_field: text,
                                                if_not_exists: boolean, recall: number)
                );
                json!(true)
            }
            "delete_collection" => {
                let name = text(&arguments["collection_name"])?;
                json!(write!(self, step, call!(Database::delete_collection(db, name))))
            }
            "rename_collection" => {
                let name = text(&arguments["collection_name"])?;
                let call =
                    call!(Database::rename_collection(db, name, text(&arguments["new_name"])?));
                write!(self, step, set_options!(call, arguments, replace: boolean));
                json!(true)
            }
            "copy_collection" => {
                let name = text(&arguments["collection_name"])?;
                let call =
                    call!(Database::copy_collection(db, name, text(&arguments["new_name"])?));
                write!(self, step, set_options!(call, arguments, replace: boolean));
                json!(true)
            }
            "get_collections" => {
                let names = run!(self, call!(Database::collections(db)));
                json!({"collections": names.iter().map(|name| json!({ "name": name })).collect::<Vec<_>>()})
            }
            "collection_exists" => {
                let name = text(&arguments["collection_name"])?;
                json!({"exists": run!(self, call!(Database::collection_exists(db, name)))})
            }
            "get_collection_aliases" => {
                let aliases = match collection {
                    Some(_) => run!(self, call!(Collection::aliases(&self.collection(step)?))),
                    None => run!(self, call!(Database::aliases(db))),
                };
                let each = |(alias, name)| json!({"alias_name": alias, "collection_name": name});
                json!({"aliases": aliases.into_iter().map(each).collect::<Vec<_>>()})
            }
            "update_aliases" => {
                self.update_aliases(step)?;
                json!(true)
            }
            "batch_update" => {
                let operations =
                    list(&arguments["operations"], |each| self.operation(each, arguments))?;
                write_json(write!(self, step, call!(Database::batch_update(db, operations))))
            }
            _ => return Ok(None),
        }))
    }

    /// Calls the method for a single action if there is only one.
    fn update_aliases(&self, step: &Value) -> Converted<()> {
        let db = self.db()?;
        let actions = list(&step["arguments"]["actions"], |action| {
            let (kind, members) =
                action.as_object().and_then(|all| all.iter().next()).expect("an action");
            let member = |name: &str| text(&members[name]);
            Ok(match kind.as_str() {
                "create_alias" => {
                    CreateAlias::new(member("collection_name")?, member("alias_name")?).into()
                }
                "rename_alias" => {
                    RenameAlias::new(member("old_alias_name")?, member("new_alias_name")?).into()
                }
                _ => AliasOperation::Delete(DeleteAlias::new(member("alias_name")?)),
            })
        })?;
        let only = &step["arguments"]["actions"][0];
        let member = |action: &str, name: &str| text(&only[action][name]);
        let call = match &actions[..] {
            [AliasOperation::Create(_)] => call!(Database::create_alias(
                db,
                member("create_alias", "alias_name")?,
                member("create_alias", "collection_name")?
            )),
            [AliasOperation::Rename(_)] => call!(Database::rename_alias(
                db,
                member("rename_alias", "old_alias_name")?,
                member("rename_alias", "new_alias_name")?
            )),
            [AliasOperation::Delete(_)] => {
                call!(Database::delete_alias(db, member("delete_alias", "alias_name")?))
            }
            _ => call!(Database::update_aliases(db, actions)),
        };
        write!(self, step, call);
        Ok(())
    }

    /// Returns an operation of a batch, made from a call of its collection.
    fn operation(&self, json: &Value, batch: &Value) -> Converted<Operation<'static>> {
        let (kind, members) =
            json.as_object().and_then(|all| all.iter().next()).expect("an operation");
        let name = members.get("collection_name").or(batch.get("collection_name"));
        let name = name.ok_or(Failure::Prevented("operations are calls of a collection"))?;
        let on = self.db()?.collection(text(name)?);
        let points = &members["points"];
        Ok(match kind.as_str() {
            "upsert" => {
                let each_id: Value = list(points, |point| Ok(point["id"].clone()))?.into();
                let payloads = list(points, |point| Ok(point["payload"].clone()))?;
                on.upsert(ids(&each_id)?, point_vectors(points)?).payloads(payloads).into()
            }
            "update_vectors" => {
                let each_id: Value = list(points, |point| Ok(point["id"].clone()))?.into();
                on.update_vectors(ids(&each_id)?, point_vectors(points)?).into()
            }
            "delete" => on.delete(selection(members)?).into(),
            "delete_vectors" => {
                on.delete_vectors(selection(members)?, strings(&members["vector"])?).into()
            }
            "set_payload" => on.set_payload(selection(members)?, &members["payload"]).into(),
            "overwrite_payload" => {
                on.overwrite_payload(selection(members)?, &members["payload"]).into()
            }
            "delete_payload" => {
                on.delete_payload(selection(members)?, strings(&members["keys"])?).into()
            }
            "clear_payload" => on.clear_payload(selection(members)?).into(),
            _ => return Err(Failure::Prevented("operations are calls of a collection")),
        })
    }

    /// Returns None if the call only reads.
    // long: one case for each call
    fn run_write(&self, name: &str, step: &Value) -> Converted<Option<Value>> {
        let (on, arguments) = (self.collection(step)?, &step["arguments"]);
        macro_rules! change {
            ($call:expr) => {
                write_json(write!(self, step, set_options!($call, arguments, if_version: unsigned)))
            };
        }
        Ok(Some(match name {
            "upsert_points" => {
                let batch = &arguments["batch"];
                let call = call!(Collection::upsert(
                    &on,
                    ids(&batch["ids"])?,
                    vectors(&batch["vectors"])?
                ));
                let call = set_options!(call, arguments, update_mode: update_mode);
                let call = match batch.get("payloads") {
                    Some(payloads) => call!(Call::payloads(call, list(payloads, any)?)),
                    None => call,
                };
                let call = match batch.get("if_versions") {
                    Some(versions) => {
                        call!(Call::if_versions(call, list(versions, |each| Ok(each.as_u64()))?))
                    }
                    None => call,
                };
                write_json(write!(self, step, call))
            }
            "update_vectors" => {
                let points = &arguments["points"];
                let each_id: Value = list(points, |point| Ok(point["id"].clone()))?.into();
                let vectors = point_vectors(points)?;
                write_json(write!(
                    self,
                    step,
                    call!(Collection::update_vectors(&on, ids(&each_id)?, vectors))
                ))
            }
            "delete_points" => change!(call!(Collection::delete(&on, selection(arguments)?))),
            "delete_vectors" => {
                let names = strings(&arguments["vector"])?;
                change!(call!(Collection::delete_vectors(&on, selection(arguments)?, names)))
            }
            "set_payload" => {
                let payload = &arguments["payload"];
                let call = call!(Collection::set_payload(&on, selection(arguments)?, payload));
                change!(set_options!(call, arguments, key: text))
            }
            "overwrite_payload" => {
                let payload = &arguments["payload"];
                change!(call!(Collection::overwrite_payload(&on, selection(arguments)?, payload)))
            }
            "delete_payload" => {
                let keys = strings(&arguments["keys"])?;
                change!(call!(Collection::delete_payload(&on, selection(arguments)?, keys)))
            }
            "clear_payload" => {
                change!(call!(Collection::clear_payload(&on, selection(arguments)?)))
            }
            "update_collection" => {
                let vectors = |json: &Value| named(json, vector_diff);
                let call = call!(Collection::update(&on));
                write!(
                    self,
                    step,
                    set_options!(call, arguments, vectors: vectors, metadata: any,
                                                quantization_config: any, ttl_field: text,
                                                recall: number)
                );
                json!(true)
            }
            "create_vector_name" => {
                let name = text(&arguments["vector_name"])?;
                let params: AnyVectorParams = match arguments.get("dense") {
                    Some(dense) => vector_params(dense)?.into(),
                    None => sparse_params(&arguments["sparse"])?.into(),
                };
                write!(self, step, call!(Collection::create_vector(&on, name, params)));
                json!(true)
            }
            "delete_vector_name" => {
                let name = text(&arguments["vector_name"])?;
                write!(self, step, call!(Collection::delete_vector(&on, name)));
                json!(true)
            }
            "create_field_index" => {
                let (key, schema) = (text(&arguments["field_name"])?, &arguments["field_schema"]);
                write!(self, step, call!(Collection::create_index(&on, key, schema)));
                json!(true)
            }
            "delete_field_index" => {
                let key = text(&arguments["field_name"])?;
                write!(self, step, call!(Collection::delete_index(&on, key)));
                json!(true)
            }
            _ => return Ok(None),
        }))
    }

    fn run_read(&self, name: &str, step: &Value) -> Converted<Value> {
        let (on, arguments) = (self.collection(step)?, &step["arguments"]);
        Ok(match name {
            "get_collection" => run!(self, call!(Collection::info(&on))),
            "optimize" => json!(run!(self, call!(Collection::optimize(&on)))),
            "get_point" => {
                let point = run!(self, call!(Collection::get(&on, id(&arguments["id"])?)));
                point_json(&point.ok_or(Failure::Prevented("get() returns an Option"))?)
            }
            "get_points" => {
                let call = call!(Collection::get_many(&on, ids(&arguments["ids"])?));
                let call = set_options!(call, arguments, with_payload: parts, with_vector: parts);
                run!(self, call).iter().map(point_json).collect()
            }
            "scroll_points" => self.scroll(&on, arguments)?,
            "count_points" => {
                let call = set_options!(call!(Collection::count(&on)), arguments, filter: filter);
                json!({"count": run!(self, call)})
            }
            "facet" => {
                let call = call!(Collection::facet(&on, text(&arguments["key"])?));
                let found =
                    run!(self, set_options!(call, arguments, limit: unsigned, filter: filter));
                let each = |each: &FacetValue| json!({"value": each.value, "count": each.points});
                json!({"hits": found.iter().map(each).collect::<Vec<_>>()})
            }
            "facet_numbers" => self.facet_numbers(&on, arguments)?,
            "get_changes" => {
                let call = call!(Collection::changes(&on));
                let call = set_options!(call, arguments, from_version: unsigned, position: text,
                                        limit: unsigned);
                changes_json(&run!(self, call))
            }
            "find_pairs" => {
                let call = set_options!(call!(Collection::pairs(&on)), arguments, threshold: number,
                                        limit: unsigned, filter: filter, other: text, other_filter: filter);
                let found = if self.is_async {
                    block_on(call)?.pairs
                } else {
                    call.page_size(1).into_iter().collect::<grapedb::Result<_>>()?
                };
                pairs_json(&found)
            }
            "search_matrix_pairs" => {
                let call = call!(Collection::nearest_pairs(&on));
                let call = set_options!(call, arguments, sample: unsigned, limit: unsigned, filter: filter);
                let each = |pair: &Pair| json!({"a": id_json(&pair.a), "b": id_json(&pair.b), "score": pair.score});
                json!({"pairs": run!(self, call).iter().map(each).collect::<Vec<_>>()})
            }
            "explain" => {
                let call = call!(Collection::explain(&on));
                run!(
                    self,
                    set_options!(call, arguments, filter: filter, using: text, limit: unsigned,
                                        query: query, prefetch: prefetches)
                )
            }
            _ => self.search(name, &on, arguments)?,
        })
    }

    /// Reads points with the iterator, or a page with an asynchronous call.
    fn facet_numbers(&self, on: &Collection<'_>, arguments: &Value) -> Converted<Value> {
        let call = call!(Collection::facet_numbers(on, text(&arguments["key"])?));
        let call = set_options!(call, arguments, interval: number, dates: boolean, filter: filter);
        Ok(numbers_json(&run!(self, call)))
    }

    fn scroll(&self, on: &Collection<'_>, arguments: &Value) -> Converted<Value> {
        if let Some(by) = arguments.get("order_by") {
            let call = call!(Collection::scroll_by(on, order(by)?));
            let call = set_options!(call, arguments, limit: unsigned, filter: filter);
            let each = |found: &OrderedPoint| {
                let mut json = point_json(found);
                json["order_value"] = found.order_value.clone();
                json
            };
            return Ok(json!({"points": run!(self, call).iter().map(each).collect::<Vec<_>>()}));
        }
        let call = set_options!(call!(Collection::scroll(on)), arguments, offset: id, filter: filter,
                                with_payload: parts, with_vector: parts);
        let limit = arguments["limit"].as_u64().unwrap_or(10);
        let (points, next) = if self.is_async {
            let page = block_on(call.limit(limit))?;
            (page.points, page.next)
        } else {
            let mut points = call.limit(limit + 1).into_iter().collect::<Result<Vec<_>>>()?;
            let next = points.get(limit as usize).map(|point| point.id.clone());
            points.truncate(limit as usize);
            (points, next)
        };
        let points: Vec<_> = points.iter().map(point_json).collect();
        Ok(json!({"points": points, "next_page_offset": next.as_ref().map(id_json)}))
    }

    fn search(&self, name: &str, on: &Collection<'_>, arguments: &Value) -> Converted<Value> {
        match name {
            "query_points" => {
                let call = call!(Collection::search(on, query(&arguments["query"])?));
                let call = set_options!(call, arguments, using: text, limit: unsigned, offset: unsigned,
                    score_threshold: number, params: search_params, filter: filter, with_payload: parts,
                    with_vector: parts, prefetch: prefetches, lookup_from: lookup_from, matches_key: text);
                Ok(hits_json(&run!(self, call)))
            }
            "query_batch_points" => {
                // The searches of a method have the same options.
                let queries = list(&arguments["searches"], |each| query(&each["query"]))?;
                let call = call!(Collection::search_many(on, queries));
                let call = set_options!(call, arguments["searches"][0], limit: unsigned);
                Ok(run!(self, call).iter().map(|hits| hits_json(hits)).collect())
            }
            "query_points_groups" => {
                let by = text(&arguments["group_by"])?;
                let call = call!(Collection::search_groups(on, query(&arguments["query"])?, by));
                let lookup = |json: &Value| text(json).map(WithLookup::new);
                let call = set_options!(call, arguments, limit: unsigned, group_size: unsigned,
                                        with_payload: parts, with_lookup: lookup);
                let each = |group: &Group| {
                    let hits: Vec<_> = group.hits.iter().map(hit_json).collect();
                    json!({"id": group.value, "hits": hits, "lookup": group.lookup.as_ref().map(point_json)})
                };
                Ok(json!({"groups": run!(self, call).iter().map(each).collect::<Vec<_>>()}))
            }
            _ => panic!("the runner does not know the call {name}"),
        }
    }
}

const TRANSACTION_ENDED: Failure = Failure::Prevented(
    "commit() and rollback() take the transaction, so that nothing can use it any more",
);

fn selection(arguments: &Value) -> Converted<Selection<'static>> {
    match arguments.get("filter") {
        Some(json) => Ok(filter(json)?.into()),
        None => Ok(ids(&arguments["points"])?.into()),
    }
}
