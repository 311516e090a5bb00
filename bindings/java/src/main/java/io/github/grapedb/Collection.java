package io.github.grapedb;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;

/** A collection of points.
 *
 *  <p>Any number of threads can use a collection at the same time, except within a transaction. Methods take
 *  a function that sets {@link Options}. Those that change points select them by their ids,
 *  {@code o.points(1, 2)}, or by a filter: {@code o.filter(field("year").lt(1990))}. */
public final class Collection {
    private final Session session;
    private final String name;

    Collection(Session session, String name) {
        this.session = session;
        this.name = name;
    }

    /** Returns the name of the collection, or the alias. */
    public String name() {
        return name;
    }

    private <M extends Message> M here(M request, Consumer<? super M> options) {
        Message.with(request, options).set("collection_name", name);
        return request;
    }

    // --- writing points ---

    /** Inserts points. Points with the same ids are replaced, with their vectors and payloads. */
    public Written upsert(long[] ids, float[][] vectors, List<? extends Map<String, ?>> payloads) {
        return upsert(o -> o.batch(new Batch(ids).vectors(vectors).payloads(payloads)));
    }

    /** Inserts points: {@code o.points(p -> p.id(1).vector(1, 0, 0).payload(Map.of("word", "oak")))}, or
     *  many in a {@link Batch}. */
    public Written upsert(Consumer<Options.UpsertPoints> options) {
        return session.send(here(new Options.UpsertPoints(), options), Replies::written);
    }

    /** Replaces vectors of existing points. Their payloads and other vectors stay as they are. */
    public Written updateVectors(Consumer<Options.UpdateVectors> options) {
        return session.send(here(new Options.UpdateVectors(), options), Replies::written);
    }

    /** Deletes points by id. Ids that do not exist are ignored. */
    public Written delete(long... ids) {
        return delete(o -> o.points(ids));
    }

    /** Deletes points by id or by filter. */
    public Written delete(Consumer<Options.DeletePoints> options) {
        return session.send(here(new Options.DeletePoints(), options), Replies::written);
    }

    /** Deletes vectors of points. */
    public Written deleteVectors(Consumer<Options.DeleteVectors> options) {
        return session.send(here(new Options.DeleteVectors(), options), Replies::written);
    }

    /** Sets keys in the payloads of points. Other keys stay as they are, and a key with the value null is
     *  removed. */
    public Written setPayload(Consumer<Options.SetPayload> options) {
        return session.send(here(new Options.SetPayload(), options), Replies::written);
    }

    /** Replaces the payloads of points. */
    public Written overwritePayload(Consumer<Options.OverwritePayload> options) {
        return session.send(here(new Options.OverwritePayload(), options), Replies::written);
    }

    /** Deletes parts of the payloads of points. */
    public Written deletePayload(Consumer<Options.DeletePayload> options) {
        return session.send(here(new Options.DeletePayload(), options), Replies::written);
    }

    /** Deletes the whole payloads of points. */
    public Written clearPayload(Consumer<Options.ClearPayload> options) {
        return session.send(here(new Options.ClearPayload(), options), Replies::written);
    }

    // --- reading points ---

    /** Returns a point with its payload. Fails with {@code NOT_FOUND} if it does not exist.
     *
     *  @param id  a number, a UUID or a string */
    public Point get(Object id) {
        return get(id, o -> {});
    }

    /** Returns a point, for example with its vectors: {@code o.withVector(true)}. */
    public Point get(Object id, Consumer<Options.GetPoints> options) {
        return session.read(here(new Options.GetPoints().ids(List.of(id)), options), reply -> {
            List<Point> found = Replies.points(reply);
            if (found.isEmpty()) {
                throw new GrapeException(-2, 4, "point " + id + " does not exist", "no_point", "id", null);
            }
            return found.get(0);
        });
    }

    /** Returns points in the order of their ids. Ids that do not exist are left out. */
    public List<Point> getMany(long... ids) {
        return getMany(o -> o.ids(ids));
    }

    /** Returns points in the order of {@code ids}. */
    public List<Point> getMany(Consumer<Options.GetPoints> options) {
        return session.read(here(new Options.GetPoints(), options), Replies::points);
    }

    /** Returns some points, sorted by id or by a payload field. The next page begins with
     *  {@code o.offset(page.next())}. */
    public Page scrollPage(Consumer<Options.ScrollPoints> options) {
        return session.read(here(new Options.ScrollPoints(), options), Replies::page);
    }

    /** Counts all points. */
    public long count() {
        return count(o -> {});
    }

    /** Counts the points that match a filter. */
    public long count(Consumer<Options.CountPoints> options) {
        return session.send(here(new Options.CountPoints(), options), Replies.member("count", Long.class));
    }

    /** Counts the points that have each value of a payload field. The most frequent values come first. */
    public List<FacetValue> facet(Consumer<Options.FacetPoints> options) {
        return session.send(here(new Options.FacetPoints(), options), Replies::facet);
    }

    /** Returns the minimum, maximum and sum of the numbers or dates in a payload field, and with an
     *  {@code interval} a histogram. */
    public Numbers facetNumbers(Consumer<Options.FacetNumbers> options) {
        return session.send(here(new Options.FacetNumbers(), options), Replies::numbers);
    }

    /** Returns the next commits from the change feed, which {@code changeFeedCommits} enables. Does not wait
     *  for new ones, and fails with {@code NOT_FOUND} if the next commit is no longer kept. See docs/changes.md. */
    public Changes changes(Consumer<Options.GetChanges> options) {
        return session.send(here(new Options.GetChanges(), options), Replies::changes);
    }

    // --- searching ---

    /** Finds the points whose vectors are nearest to {@code vector}, nearest first, with their payloads. */
    public List<Point> search(float[] vector, int limit) {
        return search(o -> o.query(vector).limit(limit));
    }

    /** Searches. {@code o.query()} takes a vector or another {@link Query}. Payloads are returned unless you
     *  set {@code o.withPayload(false)}. Searches in collections with more than 10,000 vectors are
     *  approximate, unless {@code exact} is set. */
    public List<Point> search(Consumer<Options.QueryPoints> options) {
        return session.read(here(new Options.QueryPoints().withPayload(true), options), Replies::points);
    }

    /** Runs a search for each vector, with the same options. */
    public List<List<Point>> searchMany(float[][] vectors, Consumer<Options.QueryPoints> options) {
        return searchMany(o -> o.searches(searches(vectors, options)));
    }

    private static List<Options.QueryPoints> searches(float[][] vectors, Consumer<Options.QueryPoints> options) {
        List<Options.QueryPoints> searches = new ArrayList<>(vectors.length);
        for (float[] vector : vectors) {
            searches.add(Message.with(new Options.QueryPoints().withPayload(true).query(vector), options));
        }
        return searches;
    }

    /** Runs several searches in one request. They return payloads only with {@code withPayload(true)}. */
    public List<List<Point>> searchMany(Consumer<Options.QueryBatch> options) {
        return session.read(here(new Options.QueryBatch(), options), Replies::lists);
    }

    /** Finds the nearest points and groups them by the values of a payload field, for example the passages of
     *  a document. The group with the best point comes first. */
    public List<Group> searchGroups(Consumer<Options.QueryGroups> options) {
        return session.read(here(new Options.QueryGroups().withPayload(true), options), Replies::groups);
    }

    /** Returns the pairs of some points: duplicates with a {@code threshold}, the nearest of each point with a
     *  {@code limit}, or a join with the collection {@code other}. The next page begins with
     *  {@code o.offset(page.next())}. */
    public PairPage pairsPage(Consumer<Options.FindPairs> options) {
        return session.send(here(new Options.FindPairs(), options), Replies::pairPage);
    }

    /** Chooses points at random, and finds the nearest others for each of them. This shows the structure of a
     *  collection, for example for clustering. */
    public List<Pair> nearestPairs(Consumer<Options.SearchMatrix> options) {
        return session.send(here(new Options.SearchMatrix(), options), Replies::pairs);
    }

    /** Shows how a filter, and a search with it, would be executed. With a query, runs the search and returns
     *  what each of its stages found, and how long it took. */
    public Map<String, Object> explain(Consumer<Options.ExplainQuery> options) {
        return session.send(here(new Options.ExplainQuery(), options), Replies::map);
    }

    // --- settings ---

    /** Returns the settings and the state of the collection. */
    public Map<String, Object> info() {
        return session.send(here(new Options.GetCollection(), o -> {}), Replies::map);
    }

    /** Changes settings of the collection. */
    public void update(Consumer<Options.UpdateCollection> options) {
        session.send(here(new Options.UpdateCollection(), options), Replies::nothing);
    }

    /** Adds a vector to the collection:
     *  {@code o.vectorName("image").dense(v -> v.size(512).distance(Distance.COSINE))}. Points do not have it
     *  before {@code updateVectors} or {@code upsert}. Does nothing if the collection has this vector already. */
    public void createVector(Consumer<Options.CreateVectorName> options) {
        session.send(here(new Options.CreateVectorName(), options), Replies::nothing);
    }

    /** Deletes a vector from the collection and all its points. It is not an error if there is none. */
    public void deleteVector(String name) {
        deleteVector(o -> o.vectorName(name));
    }

    /** Deletes a vector from the collection and all its points. */
    public void deleteVector(Consumer<Options.DeleteVectorName> options) {
        session.send(here(new Options.DeleteVectorName(), options), Replies::nothing);
    }

    /** Creates an index of a payload field, which makes filters on this field faster.
     *
     *  @param type  such as {@code "keyword"}, {@code "integer"} or {@code "text"}; docs/filters.md lists all */
    public void createIndex(String field, String type) {
        createIndex(o -> o.fieldName(field).fieldSchema(type));
    }

    /** Creates an index of a payload field with other settings. */
    public void createIndex(Consumer<Options.CreateFieldIndex> options) {
        session.send(here(new Options.CreateFieldIndex(), options), Replies::nothing);
    }

    /** Deletes the index of a payload field. It is not an error if there is none. */
    public void deleteIndex(String field) {
        deleteIndex(o -> o.fieldName(field));
    }

    /** Deletes the index of a payload field. */
    public void deleteIndex(Consumer<Options.DeleteFieldIndex> options) {
        session.send(here(new Options.DeleteFieldIndex(), options), Replies::nothing);
    }

    /** Builds the graphs for approximate searches now, instead of in the background. */
    public void optimize() {
        session.send(here(new Options.Optimize(), o -> {}), Replies::nothing);
    }

    // --- only synchronous ---

    /** Returns the points that match, or all points, sorted by id. Reads a page at a time. Points that are
     *  written meanwhile may be included; to see one state of the collection, scroll in a transaction. */
    public Iterable<Point> scroll(Consumer<Options.ScrollPoints> options) {
        return () -> new Scroll(this, options);
    }

    /** Returns the pairs of all pages of {@link #pairsPage}, sorted by their first id and then by score. */
    public Iterable<Pair> pairs(Consumer<Options.FindPairs> options) {
        return () -> new Pairs(this, options);
    }

    /** Returns the points of {@link #scroll} as a stream. */
    public Stream<Point> stream(Consumer<Options.ScrollPoints> options) {
        return StreamSupport.stream(scroll(options).spliterator(), false);
    }
}
