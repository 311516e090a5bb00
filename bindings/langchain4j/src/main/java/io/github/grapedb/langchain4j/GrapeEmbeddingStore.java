package io.github.grapedb.langchain4j;

import static dev.langchain4j.internal.ValidationUtils.ensureConsistentSizes;
import static dev.langchain4j.internal.ValidationUtils.ensureNotBlank;
import static dev.langchain4j.internal.ValidationUtils.ensureNotNull;

import dev.langchain4j.data.embedding.Embedding;
import dev.langchain4j.data.segment.TextSegment;
import dev.langchain4j.store.embedding.EmbeddingMatch;
import dev.langchain4j.store.embedding.EmbeddingSearchRequest;
import dev.langchain4j.store.embedding.EmbeddingSearchResult;
import dev.langchain4j.store.embedding.EmbeddingStore;
import dev.langchain4j.store.embedding.RelevanceScore;
import dev.langchain4j.store.embedding.filter.Filter;
import io.github.grapedb.AsyncCollection;
import io.github.grapedb.Batch;
import io.github.grapedb.Collection;
import io.github.grapedb.Database;
import io.github.grapedb.FacetValue;
import io.github.grapedb.GrapeException;
import io.github.grapedb.Options;
import io.github.grapedb.Point;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;

/** Keeps embeddings and their segments in a collection, which the first write creates, with the distance Cosine.
 *
 *  <p>Each write is one commit. Any number of threads can use a store. Failures of the database are
 *  {@link GrapeException}s. docs/frameworks.md has an example. */
public final class GrapeEmbeddingStore implements EmbeddingStore<TextSegment> {
    private final Database database;
    private final Collection collection;

    /** Uses the collection {@code langchain4j}. The caller closes the database. */
    public GrapeEmbeddingStore(Database database) {
        this(database, "langchain4j");
    }

    /** If the collection exists, it must have an unnamed vector with the distance Cosine. The caller closes the
     *  database. */
    public GrapeEmbeddingStore(Database database, String collectionName) {
        this.database = ensureNotNull(database, "database");
        this.collection = database.collection(ensureNotBlank(collectionName, "collectionName"));
        ifCreated(this::checkDistance);
    }

    private void checkDistance() {
        Object found = collection.info();
        for (String key : List.of("config", "params", "vectors", "", "distance")) {
            // Only a collection with several vectors lists the unnamed one under its name.
            if (found instanceof Map<?, ?> map && (!key.isEmpty() || map.containsKey(key))) {
                found = map.get(key);
            }
        }
        if (!"Cosine".equals(found)) {
            throw new IllegalArgumentException("collectionName: '" + collection.name()
                    + "' needs an unnamed vector with the distance Cosine, but has " + (found == null ? "none" : found));
        }
    }

    /** Returns the collection, for example to create an index of {@code metadata.page}. */
    public Collection collection() {
        return collection;
    }

    @Override
    public String add(Embedding embedding) {
        return add(embedding, null);
    }

    @Override
    public void add(String id, Embedding embedding) {
        addAll(Collections.singletonList(id), Collections.singletonList(embedding), null);
    }

    @Override
    public String add(Embedding embedding, TextSegment segment) {
        return addAll(Collections.singletonList(embedding), Collections.singletonList(segment)).get(0);
    }

    @Override
    public List<String> addAll(List<Embedding> embeddings) {
        return addAll(embeddings, null);
    }

    @Override
    public List<String> addAll(List<Embedding> embeddings, List<TextSegment> segments) {
        List<String> ids = generateIds(embeddings == null ? 0 : embeddings.size());
        addAll(ids, embeddings, segments);
        return ids;
    }

    /** Replaces the entries that have these ids. {@code segments}, and each of them, can be null. */
    @Override
    public void addAll(List<String> ids, List<Embedding> embeddings, List<TextSegment> segments) {
        ensureConsistentSizes(ids, embeddings, segments);
        if (embeddings == null || embeddings.isEmpty()) {
            return;
        }
        float[][] vectors = new float[embeddings.size()][];
        List<Map<String, Object>> payloads = new ArrayList<>();
        for (int i = 0; i < vectors.length; i++) {
            Map<String, Object> payload = new LinkedHashMap<>();
            // A point of an old collection lacks the spelling of a UUID.
            payload.put("id", ensureNotBlank(ids.get(i), "id"));
            if (segments != null && segments.get(i) != null) {
                Segments.write(segments.get(i), payload);
            }
            vectors[i] = Lengths.remove(ensureNotNull(embeddings.get(i), "embedding").vector(), payload);
            payloads.add(payload);
        }
        Consumer<Collection> write = to -> to.upsert(o -> o.batch(new Batch(ids).vectors(vectors).payloads(payloads)));
        if (!ifCreated(() -> write.accept(collection))) {
            // An invalid write must not determine the dimension, and only the library knows all of its rules.
            try (Database trial = Database.inMemory()) {
                trial.createCollection(collection.name(), vectors[0].length);
                write.accept(trial.collection(collection.name()));
            }
            database.createCollection(collection.name(), vectors[0].length, o -> o.ifNotExists(true));
            write.accept(collection);
        }
    }

    @Override
    public void removeAll(java.util.Collection<String> ids) {
        if (ids != null && !ids.isEmpty()) {
            List<String> checked = ids.stream().map(id -> ensureNotBlank(id, "id")).toList();
            ifCreated(() -> collection.delete(o -> o.points(checked)));
        }
    }

    @Override
    public void removeAll(Filter filter) {
        ensureNotNull(filter, "filter");
        ifCreated(() -> collection.delete(o -> o.filter(Filters.translate(filter, this::valuesOf))));
    }

    /** Keeps the collection, with its dimension, settings and indexes. */
    @Override
    public void removeAll() {
        ifCreated(() -> collection.delete(o -> o.filter(io.github.grapedb.Filter.of(Map.of()))));
    }

    @Override
    public EmbeddingSearchResult<TextSegment> search(EmbeddingSearchRequest request) {
        ensureNotNull(request, "request");
        List<Point> points = new ArrayList<>();
        ifCreated(() -> points.addAll(collection.search(query(request, this::valuesOf))));
        return result(request, points);
    }

    /** Cancelling the future stops the search. */
    @Override
    public CompletableFuture<EmbeddingSearchResult<TextSegment>> searchAsync(EmbeddingSearchRequest request) {
        CompletableFuture<EmbeddingSearchResult<TextSegment>> result = new CompletableFuture<>();
        CompletableFuture.completedFuture(request).thenCompose(given -> submit(ensureNotNull(given, "request"), result))
                .exceptionally(GrapeEmbeddingStore::noPoints)
                .thenApply(points -> result(request, points))
                .whenComplete((found, error) -> {
                    if (error == null) {
                        result.complete(found);
                    } else {
                        result.completeExceptionally(error.getCause());
                    }
                });
        return result;
    }

    /** The requests end when {@code owner} is completed. */
    private CompletableFuture<List<Point>> submit(EmbeddingSearchRequest request, CompletableFuture<?> owner) {
        AsyncCollection async = database.async().collection(collection.name());
        Map<String, CompletableFuture<List<FacetValue>>> values = new HashMap<>();
        if (request.filter() != null) { // This translation only asks for the values that the real one needs.
            Filters.translate(request.filter(), path -> {
                values.computeIfAbsent(path, key -> endWith(owner, async.facet(allValues(key))));
                return List.of();
            });
        }
        return CompletableFuture.allOf(values.values().toArray(CompletableFuture<?>[]::new))
                .thenCompose(done -> endWith(owner, async.search(query(request, path -> values.get(path).join()))));
    }

    private static <T> CompletableFuture<T> endWith(CompletableFuture<?> owner, CompletableFuture<T> request) {
        owner.whenComplete((value, error) -> request.cancel(false));
        return request;
    }

    private static List<Point> noPoints(Throwable error) {
        if (error.getCause() instanceof GrapeException failure && lacksCollection(failure)) {
            return List.of();
        }
        throw new CompletionException(error.getCause());
    }

    private List<FacetValue> valuesOf(String path) {
        return collection.facet(allValues(path));
    }

    private static Consumer<Options.FacetPoints> allValues(String path) {
        return o -> o.key(path).limit(Integer.MAX_VALUE);
    }

    private static Consumer<Options.QueryPoints> query(EmbeddingSearchRequest request, Filters.Values values) {
        return o -> {
            o.query(request.queryEmbedding().vector()).limit(request.maxResults()).withPayload(true).withVector("");
            if (request.filter() != null) {
                o.filter(Filters.translate(request.filter(), values));
            }
        };
    }

    /** Applies {@code minScore} here, because a threshold of the database would be rounded, and exclusive. */
    private static EmbeddingSearchResult<TextSegment> result(EmbeddingSearchRequest request, List<Point> points) {
        List<EmbeddingMatch<TextSegment>> matches = new ArrayList<>();
        for (Point point : points) {
            double score = RelevanceScore.fromCosineSimilarity(Math.max(-1, Math.min(point.score(), 1)));
            if (score >= request.minScore()) {
                Map<String, Object> payload = point.payload();
                String id = payload.get("id") instanceof String text ? text : point.id().toString();
                Embedding embedding = Embedding.from(Lengths.restore(point.vector(), payload));
                matches.add(new EmbeddingMatch<>(score, id, embedding, Segments.read(payload)));
            }
        }
        return new EmbeddingSearchResult<>(matches);
    }

    /** Returns false if the collection does not exist. */
    private static boolean ifCreated(Runnable call) {
        try {
            call.run();
            return true;
        } catch (GrapeException error) {
            if (lacksCollection(error)) {
                return false;
            }
            throw error;
        }
    }

    private static boolean lacksCollection(GrapeException error) {
        return error.status() == GrapeException.Status.NOT_FOUND && "collection".equals(error.what());
    }
}
